package aitta.server.replica;

import static aitta.server.replica.ReplicaUnderTest.PEER;
import static aitta.server.replica.ReplicaUnderTest.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica after a forced reconfiguration, which may lack acknowledged writes. */
class ForcedReplicaTest {
  private static final ReplicaSet BOTH = list(7, PEER, SELF);
  private static final ReplicaSet FORCED = list(23, SELF);
  private static final Key KEY = Key.of("bucket", "any");

  @TempDir Path dir;
  private TestSystem system;
  private ReplicaUnderTest copy;

  @BeforeEach
  void beginCaughtUp() {
    start(BOTH);
    copy.judge(RangeReplica.Verdict.LOSS_ACCEPTED);
    requireRecoveryState(RecoveryState.CAUGHT_UP);
  }

  @AfterEach
  void stop() {
    system.close();
  }

  private static ReplicaSet list(int version, NodeId... owners) {
    return new ReplicaSet(ReplicaUnderTest.TABLE.range(), version, List.of(owners));
  }

  private void start(ReplicaSet replicaSet) {
    system = TestSystem.real(dir);
    copy = ReplicaUnderTest.knowing(system, "directory-1", replicaSet);
  }

  private void startAgain(ReplicaSet replicaSet, boolean forced) {
    stop();
    system = TestSystem.real(dir);
    copy = ReplicaUnderTest.forced(system, "directory-1", replicaSet, forced);
  }

  /** Starts a lost replica under a forced replica set. */
  private void beginAnew(ReplicaSet forced) {
    stop();
    TestSystem.loseAll(dir);
    system = TestSystem.real(dir);
    copy = ReplicaUnderTest.forced(system, "directory-1", forced, true);
  }

  private void learn(ReplicaSet replicaSet) {
    copy.actor.tell(new RangeReplica.Learn(replicaSet));
    Siblings one = Writes.set(1L << 20, replicaSet.epoch(), "value");
    ReplicaUnderTest.get(copy.store(KEY, one)); // the replica set is on disk
  }

  private void requireRecoveryState(RecoveryState recovery) {
    if (recovery == RecoveryState.CAUGHT_UP) {
      copy.awaitCaughtUp();
    }
    assertThat(copy.replica().recovery()).isEqualTo(recovery);
  }

  @Test
  void itDoesNotCountUntilAnOperatorAcceptsTheLoss() {
    long incarnation = copy.replica().status().incarnation();
    learn(FORCED);
    requireRecoveryState(RecoveryState.CATCHING_UP);
    assertThat(copy.replica().status().incarnation()).isNotEqualTo(incarnation);
    assertThat(copy.replica().canVerifyPeer()).isFalse();
    copy.judge(RangeReplica.Verdict.LOSS_ACCEPTED);
    requireRecoveryState(RecoveryState.CAUGHT_UP);
    assertThat(Writes.values(copy.fetch(KEY))).isEqualTo(Set.of("value"));
  }

  @Test
  void itMayLearnTheForcedReplicaSetAtARestart() {
    startAgain(FORCED, true);
    requireRecoveryState(RecoveryState.CATCHING_UP);
  }

  @Test
  void aDecidedReplicaSetChangesNothing() {
    learn(list(8, SELF, PEER));
    requireRecoveryState(RecoveryState.CAUGHT_UP);
    startAgain(list(9, SELF), false);
    requireRecoveryState(RecoveryState.UNVERIFIED);
  }

  @Test
  void aRestartChangesNothing() {
    learn(FORCED);
    startAgain(FORCED, true);
    requireRecoveryState(RecoveryState.CATCHING_UP);
  }

  @Test
  void anOperatorAcceptsTheLossOnce() {
    learn(FORCED);
    copy.judge(RangeReplica.Verdict.LOSS_ACCEPTED);
    copy.awaitCaughtUp(); // the verdict is on disk
    startAgain(FORCED, true);
    requireRecoveryState(RecoveryState.UNVERIFIED);
    startAgain(list(24, SELF, PEER), false);
    requireRecoveryState(RecoveryState.UNVERIFIED);
  }

  @Test
  void anOwnerAddedByForceNeedsTheOperatorToo() {
    beginAnew(FORCED);
    requireRecoveryState(RecoveryState.CATCHING_UP);
    copy.judge(RangeReplica.Verdict.LOSS_ACCEPTED);
    copy.awaitCaughtUp();
    startAgain(FORCED, true);
    requireRecoveryState(RecoveryState.UNVERIFIED);
  }

  @Test
  void theNextForcedReplicaSetNeedsTheOperatorAgain() {
    learn(FORCED);
    copy.judge(RangeReplica.Verdict.LOSS_ACCEPTED);
    learn(list(24, SELF, PEER));
    requireRecoveryState(RecoveryState.CAUGHT_UP);
    learn(list(40, SELF));
    requireRecoveryState(RecoveryState.CATCHING_UP);
    startAgain(list(40, SELF), true);
    requireRecoveryState(RecoveryState.CATCHING_UP);
  }
}
