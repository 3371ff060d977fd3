package aitta.simulation;

import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.SavedPositions;
import aitta.server.persistence.state.table.TableId;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides what must hold after a disk was restored to an earlier state. If the node knows that,
 * everything must. If not, its peers notice only if they have on disk that its replicas were
 * further ahead; they may not know of the last event.
 */
final class DiskRollback {
  private DiskRollback() {}

  /** Whether all peers would notice that the node's replicas went back. */
  static boolean isFoundOut(SimulatedCluster cluster, SimulatedNode node) {
    SimulatedDisk backup = node.backup();
    if (backup == null || !node.isUp() || backup.hasHints || cluster.isMoving()) {
      return false;
    }
    for (int range : cluster.rangesOf(node.id)) {
      TableId table =
          node.process()
              .state()
              .statistics()
              .of(range)
              .map(ReplicaStatistics.ReplicaSummary::table)
              .orElse(null);
      if (table == null) {
        return false;
      }
      long then = last(backup, table);
      boolean behind = then != last(node.disk(), table);
      List<SimulatedNode> others =
          cluster.ownersOf(range).stream().filter(owner -> owner != node).toList();
      if (behind && !others.stream().allMatch(other -> hasSeen(other, node, range, then))) {
        return false;
      }
    }
    return true;
  }

  private static long last(SimulatedDisk disk, TableId table) {
    SimulatedDisk.Events events = disk.journal.get(table.persistenceId());
    return events == null ? 0 : events.last();
  }

  private static boolean hasSeen(SimulatedNode owner, SimulatedNode other, int range, long seqNr) {
    if (!owner.isUp()) {
      return false;
    }
    PeerPosition known =
        owner
            .process()
            .state()
            .statistics()
            .of(range)
            .flatMap(replica -> owner.process().state().disk().mark(replica.table()))
            .map(mark -> SavedPositions.of(mark.note()).get(other.id))
            .orElse(null);
    return known != null && known.seqNr() > seqNr;
  }

  /**
   * Whether a node started from its backup asks another owner before it serves. It does not if the
   * backup has a range with this node as the only owner, since it cannot know of later owners; nor
   * if the backup has no ring.
   */
  static boolean asksOthers(SimulatedCluster cluster, SimulatedNode node) {
    SimulatedDisk backup = node.backup();
    if (backup == null) {
      return true;
    }
    return backup.ring != null
        && IntStream.of(cluster.ranges())
            .mapToObj(backup.ring::replicaSetOf)
            .noneMatch(replicaSet -> replicaSet.n() == 1 && replicaSet.isOwner(node.id));
  }

  /** Whether the backup has no hints whose age depends on differing clocks. */
  static boolean isExact(SimulatedNode node) {
    return node.backup() == null || !node.backup().hasHints || node.clocksAgree();
  }
}
