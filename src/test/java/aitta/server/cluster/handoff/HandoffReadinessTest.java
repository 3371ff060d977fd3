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

  private static OwnerState stands(
      ReplicaSet list, boolean sealed, boolean caughtUp, NodeId... compared) {
    return new OwnerState(1, list, sealed, caughtUp, 10, 1000, List.of(compared));
  }

  private void allAreCompared() {
    readiness.stands(A, stands(CURRENT, false, true, B, C));
    readiness.stands(B, stands(CURRENT, false, true, C));
    readiness.stands(C, stands(CURRENT, false, true));
  }

  @Test
  void proposesOnceTheNewOwnerHasItsCopyAndOwnersAreInSync() {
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
  void unsynchronizedPairOfOwnersBlocksTheProposal() {
    readiness.filled(true);
    allAreCompared();
    readiness.stands(B, stands(CURRENT, false, true));
    assertThat(readiness.toCompare()).containsExactly(B);
    assertThat(readiness.proposal()).isEmpty();
    readiness.stands(C, stands(CURRENT, false, true, B)); // either owner of the pair may report it
    assertThat(readiness.proposal()).contains(NEXT);
  }

  @Test
  void unresponsiveOrLaggingOwnerBlocksTheProposal() {
    readiness.filled(true);
    allAreCompared();
    readiness.silent(C);
    assertThat(readiness.missing())
        .hasValueSatisfying(why -> assertThat(why).contains("no answer"));
    readiness.stands(C, stands(CURRENT, false, false));
    assertThat(readiness.missing())
        .hasValueSatisfying(why -> assertThat(why).contains("caught up"));
    readiness.stands(C, stands(new ReplicaSet(7, 2, List.of(A, B, C)), false, true));
    assertThat(readiness.missing())
        .hasValueSatisfying(why -> assertThat(why).contains("another epoch"));
    assertThat(readiness.proposal()).isEmpty();
  }

  @Test
  void ownersThatHaveLeftTheRingAreNotWaitedFor() {
    readiness = new HandoffReadiness(CURRENT, Optional.of(NEXT), Set.of(C));
    readiness.filled(true);
    readiness.stands(A, stands(CURRENT, false, true, B));
    readiness.stands(B, stands(CURRENT, false, true));
    assertThat(readiness.owners()).containsExactly(A, B);
    assertThat(readiness.proposal()).contains(NEXT);
  }

  @Test
  void abandonedProposalIsResolvedByProposingTheCurrentOwners() {
    readiness.stands(A, stands(CURRENT, true, true));
    assertThat(readiness.proposal()).contains(NextReplicaSet.unchanged(CURRENT));
    readiness = new HandoffReadiness(CURRENT, Optional.empty(), Set.of());
    allAreCompared();
    assertThat(readiness.proposal()).as("nothing is to be changed").isEmpty();
    readiness.stands(C, stands(CURRENT, true, true));
    assertThat(readiness.proposal()).contains(NextReplicaSet.unchanged(CURRENT));
  }

  @Test
  void growingReplicaSetHasNoFormerOwner() {
    readiness =
        new HandoffReadiness(
            new ReplicaSet(7, 1, List.of(A)),
            Optional.of(new ReplicaSet(7, 2, List.of(A, D))),
            Set.of());
    assertThat(readiness.newOwner()).contains(D);
    assertThat(readiness.formerOwner()).isEmpty();
    readiness.filled(true);
    readiness.stands(A, stands(new ReplicaSet(7, 1, List.of(A)), false, true));
    assertThat(readiness.proposal()).isPresent();
  }

  @Test
  void detectsWhenOnlyTheCopyToTheNewOwnerIsPending() {
    assertThat(readiness.isOnlyBeingFilled()).isFalse(); // no owner has responded yet
    readiness.stands(A, stands(CURRENT, false, true, B, C));
    readiness.stands(B, stands(CURRENT, false, true, C));
    assertThat(readiness.isOnlyBeingFilled()).isFalse();
    readiness.stands(C, stands(CURRENT, false, true));
    assertThat(readiness.isOnlyBeingFilled()).isTrue();
    readiness.stands(C, stands(CURRENT, false, false));
    assertThat(readiness.isOnlyBeingFilled()).isFalse();
    readiness.stands(C, stands(CURRENT, true, true));
    assertThat(readiness.isOnlyBeingFilled()).isFalse();
    allAreCompared();
    readiness.filled(true);
    assertThat(readiness.isOnlyBeingFilled()).isFalse();
  }
}
