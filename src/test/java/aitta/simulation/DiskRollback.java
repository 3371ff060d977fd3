package aitta.simulation;

import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.SavedPositions;
import aitta.server.persistence.state.table.TableId;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides whether the simulation may restore a node's disk from a backup without exceeding what the
 * store guarantees. It may do so if the node knows that its disk is a copy. Otherwise the peers
 * must detect the rollback. They can detect it only if they have recorded on disk a higher sequence
 * number for the node's replicas than the backup has.
 */
final class DiskRollback {
  private DiskRollback() {}

  /** Whether all peers would detect the rollback if the node were restored from its backup now. */
  static boolean isDetectedByPeers(SimulatedCluster cluster, SimulatedNode node) {
    SimulatedDisk backup = node.backup();
    if (backup == null || !node.isUp() || backup.hasHints || cluster.changesMembership()) {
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
   * Whether the node, after a restore from its backup, would consult another owner before serving
   * requests. The node would not do so if the backup has no ring, or has a range whose only owner
   * is this node. In both cases the node cannot know about owners that were added later.
   */
  static boolean consultsOtherOwners(SimulatedCluster cluster, SimulatedNode node) {
    SimulatedDisk backup = node.backup();
    if (backup == null) {
      return true;
    }
    return backup.ring != null
        && IntStream.of(cluster.ranges())
            .mapToObj(backup.ring::replicaSetOf)
            .noneMatch(replicaSet -> replicaSet.n() == 1 && replicaSet.isOwner(node.id));
  }

  /**
   * Whether clock skew cannot affect a restore of the node's backup. A restored node computes the
   * age of its hints from its clock, so either the backup must have no hints or the clocks must
   * agree.
   */
  static boolean isSafeFromClockSkew(SimulatedNode node) {
    return node.backup() == null || !node.backup().hasHints || node.clocksAgree();
  }
}
