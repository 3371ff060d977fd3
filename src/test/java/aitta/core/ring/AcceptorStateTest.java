package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.AcceptorState.AcceptedReplicaSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class AcceptorStateTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final ReplicaSet OWNERS = new ReplicaSet(3, 1, List.of(A, B));

  private final SplittableRandom random = new SplittableRandom();

  private static AcceptedReplicaSet accepted(long round) {
    return new AcceptedReplicaSet(new ProposalNumber(round, A), new ReplicaSet(3, 2, List.of(A)));
  }

  private AcceptorState any() {
    AcceptedReplicaSet accepted = random.nextBoolean() ? accepted(random.nextLong(1, 5)) : null;
    long promised = random.nextLong(accepted == null ? 1 : accepted.proposal().round(), 6);
    boolean isPromised = accepted != null || random.nextBoolean();
    return new AcceptorState(isPromised ? new ProposalNumber(promised, A) : null, accepted);
  }

  @RepeatedTest(100)
  void joinIsCommutativeAssociativeAndIdempotent() {
    AcceptorState a = any();
    AcceptorState b = any();
    AcceptorState c = any();
    assertThat(a.join(b)).isEqualTo(b.join(a));
    assertThat(a.join(b).join(c)).isEqualTo(a.join(b.join(c)));
    assertThat(a.join(a)).isEqualTo(a).isEqualTo(a.join(AcceptorState.NONE));
  }

  @RepeatedTest(100)
  void mergingOtherOwnersStatesKeepsTheHighestPromiseAndAcceptedProposal() {
    AcceptorState a = any();
    AcceptorState b = any();
    Acceptor owner = Acceptor.of(OWNERS).adopt(1, a).adopt(1, b);
    assertThat(owner.state()).isEqualTo(a.join(b));
    assertThat(owner.isSealed()).isEqualTo(a.accepted() != null || b.accepted() != null);
  }

  @Test
  void mergeKeepsAnAcceptedProposalEvenIfAHigherOneWasPromised() {
    AcceptorState both =
        new AcceptorState(new ProposalNumber(9, B), null)
            .join(new AcceptorState(new ProposalNumber(5, A), accepted(5)));
    assertThat(both).isEqualTo(new AcceptorState(new ProposalNumber(9, B), accepted(5)));
  }

  @Test
  void acceptorIgnoresAPeersStateFromAnotherEpoch() {
    Acceptor owner = Acceptor.of(OWNERS);
    assertThat(owner.adopt(2, new AcceptorState(new ProposalNumber(9, B), null))).isEqualTo(owner);
  }
}
