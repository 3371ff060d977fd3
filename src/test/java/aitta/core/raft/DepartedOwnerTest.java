package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.Vote;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests elections after a former owner has left the cluster. The owners have changed from {A,B,C}
 * to {A,B,D}, the new epoch has no entry yet, and B can reach neither A nor C.
 */
class DepartedOwnerTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");
  private static final PersistentState UP_TO_SIX =
      new PersistentState(
          HardState.fresh().epoch(1).vote(1, A),
          LogOutline.after(new Position(1, 1, 6)),
          6,
          Map.of());

  private RaftProtocol raft;
  private long now;
  private long wakeAt;

  /**
   * A and C may have committed entries while B was partitioned from them, so the empty logs of B
   * and D prove nothing.
   */
  @Test
  void replicasWithEmptyRaftLogsElectNoLeaderAfterAFormerReplicaLeavesTheCluster() {
    start(SavedStates.FRESH);
    departed(C);
    assertThat(raft.leader()).isEmpty();
  }

  /** A and C may have committed more entries since the earlier loss was accepted. */
  @Test
  void newDataLossBlocksElectionEvenIfAnOperatorAcceptedAnEarlierLoss() {
    HardState afterLoss = HardState.fresh().epoch(1).vote(1L << 40, A);
    start(new PersistentState(afterLoss, LogOutline.after(new Position(1, 1, 6)), 6, Map.of()));
    departed(A, C);
    assertThat(raft.leader()).isEmpty();
  }

  @Test
  void electionWaitsForAnOwnerThatMayHaveNewerEntries() {
    start(UP_TO_SIX);
    departed(C);
    assertThat(raft.leader()).isEmpty();
    assertThat(raft.isBlockedByDataLoss()).as("A may come back").isFalse();
  }

  @Test
  void operatorMustAcceptDataLossBeforeAnElectionIfTwoOfThreeReplicasLeft() {
    start(UP_TO_SIX);
    departed(A, C);
    assertThat(raft.leader()).isEmpty();
    assertThat(raft.isBlockedByDataLoss()).isTrue();

    input(Fact.Signal.LOSS_ACCEPTED);
    runTimers();
    assertThat(raft.leader()).contains(B);
  }

  private void start(PersistentState saved) {
    raft = LoadsAll.start(B, members(Set.of()), saved, () -> 1L << 33);
    input(new Fact.PeerGone(A));
    input(new Fact.PeerGone(C));
    runTimers();
  }

  private void departed(NodeId... nodes) {
    input(new Fact.Reconfigured(members(Set.of(nodes))));
    runTimers();
  }

  private static Members members(Set<NodeId> departed) {
    return new Members(2, List.of(A, B, D), List.of(A, B, C), departed);
  }

  private void runTimers() {
    while (wakeAt != RaftProtocol.NEVER && raft.leader().isEmpty()) {
      now = Math.max(now, wakeAt);
      input(Fact.Signal.TICK);
    }
  }

  /**
   * Passes an input to B, with writes completing immediately. The simulated D has an empty log and
   * grants every vote.
   */
  private void input(Fact fact) {
    Effects effects = LoadsAll.on(raft, fact, now);
    wakeAt = effects.wakeAtMillis();
    if (effects.write() != null) {
      input(new Fact.Persisted(effects.write().number()));
    }
    for (Effects.OutgoingMessage sent : effects.messages()) {
      Message.Body response = sent.to().equals(D) ? responseTo(sent.message().body()) : null;
      if (response != null) {
        input(new Fact.Received(D, new Message(2, sent.message().term(), response)));
      }
    }
  }

  private static Message.Body responseTo(Message.Body body) {
    if (body instanceof RecoveryRequest recovery) {
      return new RecoveryResponse(
          recovery.id(), Position.START, Holdings.of(Position.START), false, Loss.NONE);
    }
    return body instanceof Message.RequestVote request ? new Vote(request.isPreVote()) : null;
  }
}
