package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import java.util.List;

/**
 * A plain write replaces what the owners know that can be reached. A and B acknowledge a field; B
 * loses its disk, and A is out of reach. B and C then take a delete, which the field survives.
 */
final class ForgottenWrites {
  private ForgottenWrites() {}

  /**
   * Whether a disk is lost, a quorum lacks a write, one of them is catching up, and the others are
   * out of reach.
   */
  static boolean isOne(SimulatedCluster cluster, Key key, Dot dot) {
    if (!cluster.ledger().isDiskLost()) {
      return false;
    }
    int range = key.range(SimulatedCluster.RANGES);
    List<SimulatedNode> owners = cluster.ownersOf(key);
    List<SimulatedNode> unaware =
        owners.stream()
            .filter(SimulatedNode::isUp)
            .filter(one -> !one.process().state().held(key).context().covers(dot))
            .toList();
    return unaware.size() > owners.size() / 2
        && unaware.stream().anyMatch(one -> !one.process().state().isCaughtUp(range))
        && owners.stream()
            .filter(other -> !unaware.contains(other))
            .noneMatch(other -> unaware.stream().allMatch(one -> reaches(cluster, one, other)));
  }

  private static boolean reaches(SimulatedCluster cluster, SimulatedNode from, SimulatedNode to) {
    return cluster.isReachable(from, to) && from.believesReachable(to.id);
  }
}
