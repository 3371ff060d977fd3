package aitta.server.cluster.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.OwnerMessage.OwnerState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HandoffReadinessTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");
  private static final ReplicaSet CURRENT = new ReplicaSet(7, 3, List.of(A, B, C));
  private static final ReplicaSet NEXT = new ReplicaSet(7, 4, List.of(A, B, D));

  private HandoffReadiness readiness = new HandoffReadiness(CURRENT, Optional.of(NEXT), Set.of());

  private static OwnerState ownerState(
      ReplicaSet list, boolean sealed, boolean caughtUp, NodeId... compared) {
    return new OwnerState(1, list, sealed, caughtUp, 10, 1000, List.of(compared), false);
  }

  private void allAreCompared() {
    readiness.recordState(A, ownerState(CURRENT, false, true, B, C));
    readiness.recordState(B, ownerState(CURRENT, false, true, C));
    readiness.recordState(C, ownerState(CURRENT, false, true));
  }

  @Test
  void newReplicaSetIsProposedOnceDataIsCopiedAndCurrentReplicasAreInSync() {
    assertThat(readiness.newOwner()).contains(D);
    assertThat(readiness.formerOwner()).contains(C);
    assertThat(readiness.proposal()).isEmpty();
    allAreCompared();
    assertThat(readiness.missing())
        .hasValueSatisfying(why -> assertThat(why).contains("d is still copying"));
    readiness.filled(true);
    assertThat(readiness.missing()).isEmpty();
    assertThat(readiness.proposal()).contains(NEXT);
    assertThat(readiness.bytes()).isEqualTo(1000);
  }

  @Test
  void replicaSetChangeWaitsUntilEveryPairOfReplicasHasSynchronized() {
    readiness.filled(true);
    allAreCompared();
    readiness.recordState(B, ownerState(CURRENT, false, true));
    assertThat(readiness.toCompare()).containsExactly(B);
    assertThat(readiness.proposal()).isEmpty();
    // It is enough that one of the two owners reports the synchronization.
    readiness.recordState(C, ownerState(CURRENT, false, true, B));
    assertThat(readiness.proposal()).contains(NEXT);
  }

  @Test
  void replicaSetChangeWaitsWhileAReplicaIsUnresponsiveOrLagging() {
    readiness.filled(true);
    allAreCompared();
    readiness.silent(C);
    assertThat(readiness.missing())
        .hasValueSatisfying(why -> assertThat(why).contains("no answer"));
    readiness.recordState(C, ownerState(CURRENT, false, false));
    assertThat(readiness.missing())
        .hasValueSatisfying(why -> assertThat(why).contains("caught up"));
    readiness.recordState(C, ownerState(new ReplicaSet(7, 2, List.of(A, B, C)), false, true));
    assertThat(readiness.missing())
        .hasValueSatisfying(why -> assertThat(why).contains("another epoch"));
    assertThat(readiness.proposal()).isEmpty();
  }

  @Test
  void replicaSetChangeDoesNotWaitForNodesThatHaveLeftTheRing() {
    readiness = new HandoffReadiness(CURRENT, Optional.of(NEXT), Set.of(C));
    readiness.filled(true);
    readiness.recordState(A, ownerState(CURRENT, false, true, B));
    readiness.recordState(B, ownerState(CURRENT, false, true));
    assertThat(readiness.owners()).containsExactly(A, B);
    assertThat(readiness.proposal()).contains(NEXT);
  }

  @Test
  void currentReplicaSetIsProposedAgainToFinishAnAbandonedPaxosRound() {
    readiness.recordState(A, ownerState(CURRENT, true, true));
    assertThat(readiness.proposal()).contains(NextReplicaSet.unchanged(CURRENT));
    readiness = new HandoffReadiness(CURRENT, Optional.empty(), Set.of());
    allAreCompared();
    assertThat(readiness.proposal())
        .as("proposal for a range that already has its target owners")
        .isEmpty();
    readiness.recordState(C, ownerState(CURRENT, true, true));
    assertThat(readiness.proposal()).contains(NextReplicaSet.unchanged(CURRENT));
  }

  @Test
  void handoffThatGrowsTheReplicaSetRemovesNoExistingReplica() {
    readiness =
        new HandoffReadiness(
            new ReplicaSet(7, 1, List.of(A)),
            Optional.of(new ReplicaSet(7, 2, List.of(A, D))),
            Set.of());
    assertThat(readiness.newOwner()).contains(D);
    assertThat(readiness.formerOwner()).isEmpty();
    readiness.filled(true);
    readiness.recordState(A, ownerState(new ReplicaSet(7, 1, List.of(A)), false, true));
    assertThat(readiness.proposal()).isPresent();
  }

  @Test
  void reportsWhenHandoffIsWaitingOnlyForDataTransferToTheNewReplica() {
    assertThat(readiness.isOnlyBeingFilled()).isFalse(); // no owner has responded yet
    readiness.recordState(A, ownerState(CURRENT, false, true, B, C));
    readiness.recordState(B, ownerState(CURRENT, false, true, C));
    assertThat(readiness.isOnlyBeingFilled()).isFalse();
    readiness.recordState(C, ownerState(CURRENT, false, true));
    assertThat(readiness.isOnlyBeingFilled()).isTrue();
    readiness.recordState(C, ownerState(CURRENT, false, false));
    assertThat(readiness.isOnlyBeingFilled()).isFalse();
    readiness.recordState(C, ownerState(CURRENT, true, true));
    assertThat(readiness.isOnlyBeingFilled()).isFalse();
    allAreCompared();
    readiness.filled(true);
    assertThat(readiness.isOnlyBeingFilled()).isFalse();
  }

  @Test
  void blockedRangeAsksForNoLearnerButIsNotProposedWithoutOne() {
    allAreCompared();
    readiness.recordState(C, new OwnerState(1, CURRENT, false, false, 10, 1000, List.of(), true));
    assertThat(readiness.requestCopy(1, A).hasRaftLog()).isFalse();
    readiness.filled(true);
    allAreCompared();
    assertThat(readiness.proposal()).isEmpty();

    assertThat(readiness.requestCopy(2, A).hasRaftLog()).isTrue();
    readiness.filled(true);
    assertThat(readiness.proposal()).contains(NEXT);
  }
}
