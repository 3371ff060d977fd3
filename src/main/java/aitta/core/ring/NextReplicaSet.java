package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Computes the steps from a range's current replica set to its target placement, changing one owner
 * at a time.
 */
public final class NextReplicaSet {
  private NextReplicaSet() {}

  /**
   * Computes the next replica set on the way to the ring's target.
   *
   * @param replicaSet the current replica set, which may be newer than the ring's
   * @return the next replica set, or empty if the range has reached its target
   */
  public static Optional<ReplicaSet> in(Ring ring, ReplicaSet replicaSet) {
    return towards(
        replicaSet,
        ring.target().get(replicaSet.range()),
        ring.removedOwnersOf(replicaSet),
        ring::regionOf);
  }

  /**
   * Computes the next replica set on the way to the target.
   *
   * <p>Changes are made in this order: replace owners that were removed from the ring, add missing
   * owners, replace owners that are not in the target, drop surplus owners, and reorder the owners.
   * Until the last step, a new owner stays at the end of the list, so that it does not become the
   * primary before it has the data.
   *
   * <p>No step adds a replica to a region that has as many as its target, because that could give
   * the region a majority of its own. After a range has {@linkplain ReplicaSet#hasShrunkToEven
   * shrunk to an even size} or {@linkplain ReplicaSet#hasGrownFromOne grown from one owner}, one
   * more epoch follows. Like every step, it waits until the owners have synchronized, so it records
   * that a majority of them has every write.
   *
   * @param target the target owners in preference order
   * @param gone the nodes that are no longer members
   * @param regionOf returns equal values for the nodes of one region
   * @return the next replica set, or empty if the range has reached its target
   */
  static Optional<ReplicaSet> towards(
      ReplicaSet replicaSet, List<NodeId> target, Set<NodeId> gone, Function<NodeId, ?> regionOf) {
    List<NodeId> owners = replicaSet.owners();
    if (owners.equals(target) && !replicaSet.hasShrunkToEven() && !replicaSet.hasGrownFromOne()) {
      return Optional.empty();
    }
    List<NodeId> missing = target.stream().filter(node -> !owners.contains(node)).toList();
    List<NodeId> surplus = owners.stream().filter(node -> !target.contains(node)).toList();
    if (missing.isEmpty() && surplus.isEmpty()) {
      return Optional.of(successor(replicaSet, target));
    }
    List<NodeId> replaceable =
        surplus.stream().filter(node -> !inRegionOf(node, missing, regionOf).isEmpty()).toList();
    Optional<NodeId> removed = surplus.stream().filter(gone::contains).findFirst();
    if (removed.isEmpty() && owners.size() >= target.size()) {
      List<NodeId> candidates = replaceable.isEmpty() ? surplus : replaceable;
      removed = Optional.of(candidates.get(candidates.size() - 1));
    }
    List<NodeId> forGrowingRegions =
        missing.stream()
            .filter(node ->
                inRegionOf(node, missing, regionOf).size()
                    > inRegionOf(node, surplus, regionOf).size())
            .toList();
    List<NodeId> added =
        removed
            .filter(replaceable::contains)
            .map(node -> inRegionOf(node, missing, regionOf))
            .orElse(forGrowingRegions);
    List<NodeId> next = new ArrayList<>(owners);
    if (owners.size() > 1) { // A sole owner is removed only after another owner has its data.
      removed.ifPresent(next::remove);
    }
    added.stream().findFirst().ifPresent(next::add);
    return Optional.of(successor(replicaSet, next));
  }

  private static List<NodeId> inRegionOf(
      NodeId node, List<NodeId> nodes, Function<NodeId, ?> regionOf) {
    Object region = regionOf.apply(node);
    return nodes.stream().filter(other -> region.equals(regionOf.apply(other))).toList();
  }

  /**
   * Returns a no-op successor of a replica set: the same owners in the next epoch.
   *
   * <p>A change of owners is decided by Paxos. An owner that has accepted a proposal stops serving
   * the range until it learns a decision, so an abandoned proposal would block that owner
   * indefinitely. Proposing the no-op forces a decision, after which the owners serve requests
   * again.
   */
  public static ReplicaSet unchanged(ReplicaSet replicaSet) {
    return successor(replicaSet, replicaSet.owners());
  }

  /**
   * Returns whether {@code next} is a valid successor of {@code replicaSet}: it has the next epoch,
   * adds at most one owner, removes at most one, and keeps at least one.
   */
  public static boolean isStep(ReplicaSet replicaSet, ReplicaSet next) {
    Set<NodeId> added = new HashSet<>(next.owners());
    added.removeAll(replicaSet.owners());
    Set<NodeId> removed = new HashSet<>(replicaSet.owners());
    removed.removeAll(next.owners());
    return next.range() == replicaSet.range()
        && next.epoch() == replicaSet.epoch() + 1
        && added.size() <= 1
        && removed.size() <= 1
        && replicaSet.owners().stream().anyMatch(next::isOwner);
  }

  private static ReplicaSet successor(ReplicaSet replicaSet, List<NodeId> owners) {
    return new ReplicaSet(replicaSet.range(), replicaSet.epoch() + 1, owners, replicaSet.owners());
  }
}
