package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class PredecessorsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");
  private static final ReplicaSet NEXT = new ReplicaSet(0, 2, List.of(A, B, D), List.of(A, B, C));
  private static final long INCARNATION = 7;

  private boolean isFinalized = true;
  private final Predecessors predecessors = new Predecessors(() -> isFinalized);

  @Test
  void replicaThatPredatesTheDecisionMayUseItsPredecessor() {
    observe(A, true, AcceptorState.NONE);
    assertThat(predecessors.of(NEXT, INCARNATION)).as("B and C may have decided").isEmpty();
    observe(B, true, AcceptorState.NONE);
    assertThat(predecessors.of(NEXT, INCARNATION)).contains(C);
    isFinalized = false;
    assertThat(predecessors.of(NEXT, INCARNATION)).as("C may run an older release").isEmpty();
  }

  @Test
  void ownersThatMayHaveVotedProveNothing() {
    ProposalNumber number = new ProposalNumber(1, A);
    observe(A, true, AcceptorState.NONE);
    observe(B, true, new AcceptorState(number, new AcceptorState.AcceptedReplicaSet(number, NEXT)));
    observe(C, false, AcceptorState.NONE);
    assertThat(predecessors.of(NEXT, INCARNATION)).isEmpty();
  }

  @Test
  void proofHoldsForOneIncarnationAndOneChange() {
    observe(A, true, AcceptorState.NONE);
    observe(B, true, AcceptorState.NONE);
    assertThat(predecessors.of(NEXT, INCARNATION + 1)).isEmpty();
    assertThat(predecessors.of(new ReplicaSet(0, 3, NEXT.owners(), NEXT.before()), INCARNATION))
        .isEmpty();
  }

  private void observe(NodeId owner, boolean isCaughtUp, AcceptorState vote) {
    predecessors.observed(0, INCARNATION, owner, new ReplicaStatus(1, 1, 0, isCaughtUp, 1, vote));
  }
}
