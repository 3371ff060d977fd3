package aitta.server.cluster.membership.view;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A ring together with the cluster state that is gossiped with it.
 *
 * @param claims which data directory holds each node id
 * @param level the feature level that all members of the ring support
 */
public record RingState(Ring ring, DirectoryClaims claims, FeatureLevel level) {
  public RingState {
    Objects.requireNonNull(level, "level");
  }

  public RingState with(Ring changed) {
    return new RingState(changed, claims, level);
  }

  /**
   * Merges two states of the same ring. If {@code other} has a different ring id, number of ranges
   * or number of replicas, it is ignored. Nodes with such settings are rejected when they try to
   * join.
   */
  public RingState join(RingState other) {
    return ring.isSameRing(other.ring)
        ? new RingState(ring.merge(other.ring), claims.join(other.claims), level.join(other.level))
        : this;
  }

  /** Returns the id of the ring, or an empty string if there is no ring. */
  public static String idOf(Optional<RingState> state) {
    return state.map(known -> known.ring.id()).orElse("");
  }

  public static SortedSet<NodeId> membersOf(Optional<RingState> state) {
    return state.map(known -> new TreeSet<>(known.ring.members().keySet())).orElseGet(TreeSet::new);
  }

  /** Returns the nodes that were removed from the ring, each with the version of its ring entry. */
  static SortedMap<NodeId, Integer> removedFrom(Optional<RingState> state) {
    SortedMap<NodeId, Integer> removed = new TreeMap<>();
    state.ifPresent(known ->
        known.ring.entries().stream()
            .filter(aitta.core.ring.RingEntry::isRemoved)
            .forEach(entry -> removed.put(entry.id(), entry.version())));
    return removed;
  }
}
