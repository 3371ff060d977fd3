package aitta.server.eventual.replica;

import aitta.core.ring.AcceptorState;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import java.util.List;

/** Creates replica statistics for tests that run no replica actors. */
public final class KnownReplicas {
  private KnownReplicas() {}

  /** Registers a fake caught-up replica with the given replica set. */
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
            null,
            false));
  }

  /** Creates the summary of a fake replica that has started empty. */
  public static ReplicaStatistics.ReplicaSummary unfilled() {
    return new ReplicaStatistics.ReplicaSummary(
        null,
        RangeStatistics.NONE,
        ReplicaStatus.NONE,
        RecoveryState.CATCHING_UP,
        0,
        null,
        false,
        false,
        null,
        true);
  }

  /** Creates the summary of a fake replica that has no table and no replica set. */
  public static ReplicaStatistics.ReplicaSummary replica(
      long incarnation, long seqNrToVerify, RecoveryState recovery, boolean canVerifyPeer) {
    return replica(incarnation, seqNrToVerify, recovery, canVerifyPeer, false);
  }

  public static ReplicaStatistics.ReplicaSummary replica(
      long incarnation,
      long seqNrToVerify,
      RecoveryState recovery,
      boolean canVerifyPeer,
      boolean hasOutdatedTable) {
    ReplicaStatus status =
        new ReplicaStatus(
            incarnation,
            0,
            0,
            recovery == RecoveryState.CAUGHT_UP,
            0,
            AcceptorState.NONE,
            0,
            List.of(),
            hasOutdatedTable);
    return new ReplicaStatistics.ReplicaSummary(
        null,
        RangeStatistics.NONE,
        status,
        recovery,
        seqNrToVerify,
        null,
        false,
        canVerifyPeer,
        null,
        false);
  }

  /** Creates the summary of a fake replica that has lost the given rows. */
  public static ReplicaStatistics.ReplicaSummary damaged(List<Holes.Span> lost) {
    ReplicaStatus status = new ReplicaStatus(1, 0, 0, false, 0, AcceptorState.NONE, 0, lost, false);
    return new ReplicaStatistics.ReplicaSummary(
        null,
        RangeStatistics.NONE,
        status,
        RecoveryState.CATCHING_UP,
        0,
        null,
        false,
        false,
        null,
        false);
  }
}
