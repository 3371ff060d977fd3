package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.Append;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the election timeouts of a replica in a new Raft group whose peers are too busy to vote.
 */
class ElectionTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  private RaftProtocol raft;
  private long now;

  private void start(NodeId self) {
    Members members = new Members(1, List.of(A, B, C), List.of());
    raft = new RaftProtocol(self, members, StoredLog.EMPTY.saved(), () -> 1L << 33);
    for (Effects.OutgoingMessage sent : tell(Fact.Signal.TICK).messages()) {
      long id = ((RecoveryRequest) sent.message().body()).id();
      RecoveryResponse nothing =
          new RecoveryResponse(id, Position.START, Position.START, false, false);
      tell(new Fact.Received(sent.to(), new Message(1, 0, nothing)));
    }
  }

  private Effects tell(Fact fact) {
    Effects effects = raft.on(fact, now);
    if (effects.write() != null) {
      tell(new Fact.Persisted(effects.write().number()));
    }
    return effects;
  }

  /** Fires the replica's timer {@code count} times and returns each timeout in milliseconds. */
  private List<Long> pauses(int count) {
    List<Long> pauses = new ArrayList<>();
    while (pauses.size() < count) {
      pauses.add(raft.wakeAt - now);
      now = raft.wakeAt;
      tell(Fact.Signal.TICK);
    }
    return pauses;
  }

  @Test
  void firstOwnerCampaignsImmediatelyAndThenBacksOff() {
    start(A);
    assertThat(pauses(6)).containsExactly(0L, 51L, 102L, 204L, 408L, 408L);
  }

  @Test
  void secondOwnerHasALongerElectionTimeoutInANewGroup() {
    start(B);
    assertThat(pauses(1)).containsExactly(250L);
  }

  @Test
  void electionBackoffResetsAfterContactWithALeader() {
    start(A);
    pauses(6);
    tell(new Fact.Received(B, new Message(1, 1, new Append(Position.START, List.of(), 0, 0))));
    tell(new Fact.PeerGone(B));
    assertThat(pauses(3)).containsExactly(1L, 51L, 102L);
  }

  @Test
  void splitVoteIsRetriedQuicklyUnlessAThirdOwnerCanBreakTheTie() {
    start(A);
    pauses(1);
    tell(new Fact.Received(B, new Message(1, 0, new Message.Vote(true))));
    Message rival = new Message(1, 1, new Message.RequestVote(Position.START, false));
    tell(new Fact.Received(B, rival));
    assertThat(raft.wakeAt - now).isGreaterThanOrEqualTo(RaftProtocol.RESPONSE_TIMEOUT_MILLIS);
    tell(new Fact.PeerGone(C));
    tell(new Fact.Received(B, rival));
    assertThat(raft.wakeAt - now).isLessThan(100);
  }
}
