package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Determines which nodes block the handoff or repair of ranges while they are unavailable. */
public final class NeededNodes {
  private NeededNodes() {}

  /**
   * Counts, for each node, the ranges that need the node for their next change of owners. A change
   * needs all current owners that were not removed, and the new owner.
   *
   * @param which selects the nodes to count for
   * @return the number of ranges per node, omitting nodes that no range needs
   */
  public static Map<NodeId, Integer> ofMoves(Ring ring, Predicate<NodeId> which) {

    Map<NodeId, Integer> waiting = new TreeMap<>();
    for (ReplicaSet replicaSet : ring.replicaSets()) {
      Set<NodeId> gone = ring.removedOwnersOf(replicaSet);
      NextReplicaSet.in(ring, replicaSet)
          .ifPresent(next -> {
            Set<NodeId> needed = new HashSet<>(replicaSet.owners());
            needed.addAll(next.owners());
            needed.removeAll(gone);
            needed.stream().filter(which).forEach(node -> waiting.merge(node, 1, Integer::sum));
          });
    }
    return waiting;
  }

  /**
   * Counts, for each unreachable owner, its ranges that anti-entropy cannot repair because fewer
   * than two of their owners are reachable.
   *
   * @param ranges the replica sets of the ranges to consider
   */
  public static Map<NodeId, Integer> ofComparisons(
      List<ReplicaSet> ranges, Predicate<NodeId> reachable) {
    Map<NodeId, Integer> waiting = new TreeMap<>();
    for (ReplicaSet replicaSet : ranges) {
      List<NodeId> away = replicaSet.owners().stream().filter(reachable.negate()).toList();
      if (replicaSet.n() - away.size() < 2) {
        away.forEach(node -> waiting.merge(node, 1, Integer::sum));
      }
    }
    return waiting;
  }
}
