package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Message.Append;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.RequestVote;
import aitta.core.raft.Message.Vote;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests a former owner with a longer but obsolete log. B was an owner in epoch 2 and has nine
 * entries, up to term 5. An operator then forced A to be the only owner. A is in epoch 17, with
 * fewer entries and a lower term.
 */
class FormerOwnerTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final Position OF_A = new Position(17, 2, 3);
  private static final Members OWNER_AGAIN = new Members(18, List.of(A, B), List.of(A));

  private RaftProtocol raft;

  @Test
  void votesForACandidateWhoseRaftLogIsShorterButFromANewerConfiguration() {
    start(OWNER_AGAIN);
    assertThat(receive(new RequestVote(OF_A, true)).messages())
        .extracting(sent -> sent.message().body())
        .containsExactly(new Vote(true));
  }

  @Test
  void replacesItsObsoleteLogWithASnapshotFromTheLeader() {
    start(OWNER_AGAIN);
    Entry first = new Entry(new Position(18, 5, 4), Entry.Content.NONE);
    assertThat(receive(new Append(OF_A, List.of(first), 3, 0)).notifications())
        .containsExactly(new Effects.FetchSnapshot(A));
  }

  /** Replicas ignore messages from a non-owner, so a search for the leader would never end. */
  @Test
  void replicaOutsideTheCurrentConfigurationDoesNotSearchForALeader() {
    start(new Members(17, List.of(A), List.of(A)));
    long wakeAt = raft.on(new Fact.PeerBack(A), 0).wakeAtMillis();
    Effects effects = raft.on(Fact.Signal.TICK, wakeAt);
    assertThat(effects.messages()).isEmpty();
    assertThat(effects.wakeAtMillis()).isEqualTo(RaftProtocol.NEVER);
  }

  private void start(Members members) {
    HardState state = HardState.fresh().epoch(2).vote(5, B);
    PersistentState saved =
        new PersistentState(state, LogOutline.after(new Position(2, 5, 9)), 9, Map.of());
    raft = LoadsAll.start(B, members, saved, () -> 1L << 33);
    Effects effects = raft.on(Fact.Signal.TICK, 0);
    raft.on(new Fact.Persisted(effects.write().number()), 0);
    for (Effects.OutgoingMessage sent : effects.messages()) {
      receive(
          new RecoveryResponse(
              ((RecoveryRequest) sent.message().body()).id(),
              OF_A,
              Holdings.of(OF_A),
              false,
              Loss.NONE));
    }
  }

  private Effects receive(Message.Body body) {
    return raft.on(new Fact.Received(A, new Message(18, 5, body)), 0);
  }
}
