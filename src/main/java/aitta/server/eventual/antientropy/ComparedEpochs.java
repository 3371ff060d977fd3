package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.eventual.antientropy.RangeExchanger.Task;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Records, for each range and peer, the replica set epoch in which the last anti-entropy exchange
 * with that peer completed. The record is reset when the peer becomes unreachable. A change of
 * owners may be proposed only after all owners have completed exchanges in the current epoch. This
 * class is thread-safe.
 */
public final class ComparedEpochs {
  /**
   * Stored in place of an epoch after a peer was seen unreachable, because either replica may have
   * missed writes since then.
   */
  private static final int UNREACHABLE = -1;

  /**
   * Stored in place of an epoch while the first exchange with a previously unreachable peer is
   * running.
   */
  private static final int RETURNED = 0;

  private final Map<Integer, Map<NodeId, Integer>> epochs = new ConcurrentHashMap<>();

  private Map<NodeId, Integer> of(int range) {
    return epochs.computeIfAbsent(range, r -> new ConcurrentHashMap<>());
  }

  /** Records that a peer is unreachable, which invalidates earlier exchanges with it. */
  void markUnreachable(NodeId peer, Collection<Integer> ranges) {
    ranges.forEach(range -> of(range).put(peer, UNREACHABLE));
  }

  /** Records that an exchange with {@code peer} has started. */
  void begins(int range, NodeId peer) {
    of(range).replace(peer, UNREACHABLE, RETURNED);
  }

  /**
   * Records that an exchange with {@code peer} has completed with both replicas in this epoch. The
   * exchange does not count if the peer was unreachable while it ran.
   */
  void compared(int range, NodeId peer, int epoch) {
    of(range)
        .merge(
            peer,
            epoch,
            (recorded, now) -> recorded == UNREACHABLE ? UNREACHABLE : Math.max(recorded, now));
  }

  /**
   * Returns the anti-entropy exchanges that this node must start with owners that are new or
   * reachable again.
   *
   * <p>Normally, the owner that comes first in the replica set starts an exchange. After an outage,
   * however, any node that saw an owner as unreachable starts one. The returning owner may not know
   * that it was unreachable, for example if its VM was paused. Exchanges that the peer would
   * normally start come last in the result, since the peer may already have run them.
   */
  List<Task> due(Owners owners, Collection<Integer> ranges) {
    List<Task> due = new ArrayList<>();
    List<Task> last = new ArrayList<>();
    for (int range : ranges) {
      int epoch = owners.replicaSet(range).epoch();
      List<NodeId> partners = owners.partnersIn(range);
      for (NodeId other : owners.owns(range) ? owners.othersOf(range) : List.<NodeId>of()) {
        boolean isPartner = partners.contains(other);
        int recorded = of(range).getOrDefault(other, isPartner ? RETURNED : epoch);
        if (owners.isReachable(other) && recorded < (isPartner ? epoch : 1)) {
          (isPartner ? due : last).add(new Task(range, other, false));
        }
      }
    }
    due.addAll(last);
    return due;
  }

  /** Returns the number of {@link #due} exchanges with each peer. */
  public Map<NodeId, Long> countDue(Owners owners, Collection<Integer> ranges) {
    return due(owners, ranges).stream()
        .collect(Collectors.groupingBy(Task::peer, Collectors.counting()));
  }

  /** Returns the peers with which an exchange of this range has completed in the given epoch. */
  public List<NodeId> with(int range, int epoch) {
    return epochs.getOrDefault(range, Map.of()).entrySet().stream()
        .filter(recorded -> recorded.getValue() == epoch)
        .map(Map.Entry::getKey)
        .toList();
  }
}
