package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.persistence.state.table.TableId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaStatisticsTest {
  private static final int RANGE = 3;
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final TableId TABLE = TableId.range(RANGE, 1);

  private final ReplicaStatistics statistics = new ReplicaStatistics();

  private void publishReplica(RecoveryState recovery, NodeId... owners) {
    ReplicaSet replicaSet = new ReplicaSet(RANGE, 2, List.of(owners));
    statistics.put(
        RANGE,
        new ReplicaStatistics.ReplicaSummary(
            TABLE,
            RangeStatistics.NONE,
            ReplicaStatus.NONE,
            recovery,
            1,
            replicaSet,
            false,
            false,
            null,
            false));
  }

  @Test
  void keyListingsSkipReplicasThatAreCatchingUp() {
    publishReplica(RecoveryState.CAUGHT_UP, A, B);
    assertThat(statistics.tableOf(RANGE, A)).isEqualTo(TABLE);
    publishReplica(RecoveryState.CATCHING_UP, A, B);
    assertThat(statistics.tableOf(RANGE, A)).isNull();
  }

  /** A former owner keeps its data for others to fetch, but no longer receives writes. */
  @Test
  void keyListingsSkipReplicasOfFormerOwners() {
    publishReplica(RecoveryState.CAUGHT_UP, B);
    assertThat(statistics.tableOf(RANGE, A)).isNull();
    assertThat(statistics.tableOf(RANGE + 1, A))
        .as("table of a range without a local replica")
        .isNull();
  }

  /** An unverified replica may run on an older copy of its disk. */
  @Test
  void strictListingsSkipUnverifiedReplicas() {
    publishReplica(RecoveryState.UNVERIFIED, A, B);
    assertThat(statistics.epochOf(TABLE)).isZero();
    publishReplica(RecoveryState.CAUGHT_UP, A, B);
    assertThat(statistics.epochOf(TABLE)).isEqualTo(2);
    assertThat(statistics.epochOf(TABLE.next())).isZero();
  }
}
