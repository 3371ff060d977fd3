package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.PEER;
import static aitta.server.eventual.replica.ReplicaUnderTest.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.table.RecoveryState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a replica after a forced change of owners, when it may lack acknowledged writes. */
class ForcedReplicaTest extends ReplicaFixture {
  private static final ReplicaSet BOTH = list(7, PEER, SELF);
  private static final ReplicaSet FORCED = list(23, SELF);
  private static final Key KEY = Key.of("bucket", "any");

  @Override
  ReplicaUnderTest firstReplica() {
    return ReplicaUnderTest.withReplicaSet(system, "directory-1", BOTH);
  }

  @BeforeEach
  void beginCaughtUp() {
    replica.applyVerdict(RecoveryProtocol.Verdict.LOSS_ACCEPTED);
    requireRecoveryState(RecoveryState.CAUGHT_UP);
  }

  private static ReplicaSet list(int version, NodeId... owners) {
    return new ReplicaSet(ReplicaUnderTest.TABLE.range(), version, List.of(owners));
  }

  private void startAgain(ReplicaSet replicaSet, boolean forced) {
    reopen();
    replica = ReplicaUnderTest.forced(system, "directory-1", replicaSet, forced);
  }

  /** Starts a replica on an empty disk, under a forced replica set. */
  private void startOnEmptyDisk(ReplicaSet forced) {
    reopenEmpty();
    replica = ReplicaUnderTest.forced(system, "directory-1", forced, true);
  }

  private void learn(ReplicaSet replicaSet) {
    replica.actor.tell(new OwnershipProtocol.Learn(replicaSet));
    Siblings one = Writes.set(1L << 20, replicaSet.epoch(), "value");
    // This write returns once the replica has applied the new replica set.
    ReplicaUnderTest.get(replica.store(KEY, one));
  }

  private void requireRecoveryState(RecoveryState recovery) {
    if (recovery == RecoveryState.CAUGHT_UP) {
      replica.awaitCaughtUp();
    }
    assertThat(replica.replica().recovery()).isEqualTo(recovery);
  }

  @Test
  void forcedChangeOfOwnersLeavesAReplicaRecoveringUntilAnOperatorAcceptsDataLoss() {
    long incarnation = replica.replica().status().incarnation();
    learn(FORCED);
    requireRecoveryState(RecoveryState.CATCHING_UP);
    assertThat(replica.replica().status().incarnation()).isNotEqualTo(incarnation);
    assertThat(replica.replica().canVerifyPeer()).isFalse();
    replica.applyVerdict(RecoveryProtocol.Verdict.LOSS_ACCEPTED);
    requireRecoveryState(RecoveryState.CAUGHT_UP);
    assertThat(Writes.values(replica.fetch(KEY))).isEqualTo(Set.of("value"));
  }

  @Test
  void replicaMustCatchUpIfItLearnsOfAForcedChangeOfOwnersAtRestart() {
    startAgain(FORCED, true);
    requireRecoveryState(RecoveryState.CATCHING_UP);
  }

  @Test
  void regularChangeOfOwnersDoesNotRequireCatchUp() {
    learn(list(8, SELF, PEER));
    requireRecoveryState(RecoveryState.CAUGHT_UP);
    startAgain(list(9, SELF), false);
    requireRecoveryState(RecoveryState.UNVERIFIED);
  }

  @Test
  void replicaMustStillCatchUpIfItRestartsAfterAForcedChangeOfOwners() {
    learn(FORCED);
    startAgain(FORCED, true);
    requireRecoveryState(RecoveryState.CATCHING_UP);
  }

  @Test
  void acceptanceOfDataLossSurvivesRestart() {
    learn(FORCED);
    replica.applyVerdict(RecoveryProtocol.Verdict.LOSS_ACCEPTED);
    replica.awaitCaughtUp(); // This also waits until the state change is durable.
    startAgain(FORCED, true);
    requireRecoveryState(RecoveryState.UNVERIFIED);
    startAgain(list(24, SELF, PEER), false);
    requireRecoveryState(RecoveryState.UNVERIFIED);
  }

  @Test
  void ownerAddedByForceAlsoWaitsForOperatorToAcceptDataLoss() {
    startOnEmptyDisk(FORCED);
    requireRecoveryState(RecoveryState.CATCHING_UP);
    replica.applyVerdict(RecoveryProtocol.Verdict.LOSS_ACCEPTED);
    replica.awaitCaughtUp();
    startAgain(FORCED, true);
    requireRecoveryState(RecoveryState.UNVERIFIED);
  }

  @Test
  void operatorMustAcceptDataLossAgainAfterEachForcedChangeOfOwners() {
    learn(FORCED);
    replica.applyVerdict(RecoveryProtocol.Verdict.LOSS_ACCEPTED);
    learn(list(24, SELF, PEER));
    requireRecoveryState(RecoveryState.CAUGHT_UP);
    learn(list(40, SELF));
    requireRecoveryState(RecoveryState.CATCHING_UP);
    startAgain(list(40, SELF), true);
    requireRecoveryState(RecoveryState.CATCHING_UP);
  }
}
