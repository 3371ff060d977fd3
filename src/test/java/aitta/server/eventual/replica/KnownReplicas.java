package aitta.server.eventual.replica;

import aitta.core.ring.AcceptorState;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.persistence.state.table.TableId;

/** Statistics of replicas that do not exist. */
public final class KnownReplicas {
  private KnownReplicas() {}

  /** Adds a caught-up replica under {@code replicaSet}. */
  public static void add(ReplicaStatistics statistics, ReplicaSet replicaSet, boolean sealed) {
    TableId table = TableId.inEpoch(replicaSet.range(), replicaSet.epoch());
    statistics.put(
        replicaSet.range(),
        new ReplicaStatistics.ReplicaSummary(
            table,
            RangeStatistics.NONE,
            ReplicaStatus.NONE,
            RecoveryState.CAUGHT_UP,
            1,
            replicaSet,
            sealed,
            false,
            null));
  }

  /** Creates the statistics of a replica without owners and rows. */
  public static ReplicaStatistics.ReplicaSummary replica(
      long incarnation, long startedAt, RecoveryState recovery, boolean vouches) {
    ReplicaStatus status =
        new ReplicaStatus(
            incarnation, 0, 0, recovery == RecoveryState.CAUGHT_UP, 0, AcceptorState.NONE);
    return new ReplicaStatistics.ReplicaSummary(
        null, RangeStatistics.NONE, status, recovery, startedAt, null, false, vouches, null);
  }
}
