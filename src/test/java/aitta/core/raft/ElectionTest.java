package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Message.Append;
import aitta.core.raft.Message.Holdings;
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
    raft = LoadsAll.start(self, members, StoredLog.EMPTY.saved(), () -> 1L << 33);
    for (Effects.OutgoingMessage sent : input(Fact.Signal.TICK).messages()) {
      long id = ((RecoveryRequest) sent.message().body()).id();
      RecoveryResponse nothing =
          new RecoveryResponse(id, Position.START, Holdings.of(Position.START), false, Loss.NONE);
      input(new Fact.Received(sent.to(), new Message(1, 0, nothing)));
    }
  }

  private Effects input(Fact fact) {
    Effects effects = LoadsAll.on(raft, fact, now);
    if (effects.write() != null) {
      input(new Fact.Persisted(effects.write().number()));
    }
    return effects;
  }

  /** Fires the replica's timer {@code count} times and returns each timeout in milliseconds. */
  private List<Long> timeouts(int count) {
    List<Long> timeouts = new ArrayList<>();
    while (timeouts.size() < count) {
      timeouts.add(raft.wakeAt() - now);
      now = raft.wakeAt();
      input(Fact.Signal.TICK);
    }
    return timeouts;
  }

  @Test
  void preferredLeaderCampaignsImmediatelyAndThenBacksOffExponentially() {
    start(A);
    assertThat(timeouts(6)).containsExactly(0L, 51L, 102L, 204L, 408L, 408L);
  }

  @Test
  void secondReplicaInPreferenceOrderDelaysItsFirstElectionInANewRaftGroup() {
    start(B);
    assertThat(timeouts(1)).containsExactly(250L);
  }

  @Test
  void electionBackoffResetsAfterContactWithALeader() {
    start(A);
    timeouts(6);
    input(new Fact.Received(B, new Message(1, 1, new Append(Position.START, List.of(), 0, 0))));
    input(new Fact.PeerGone(B));
    assertThat(timeouts(3)).containsExactly(1L, 51L, 102L);
  }

  @Test
  void splitVoteIsRetriedQuicklyOnlyIfTheThirdReplicaIsUnreachable() {
    start(A);
    timeouts(1);
    input(new Fact.Received(B, new Message(1, 0, new Message.Vote(true))));
    Message rival = new Message(1, 1, new Message.RequestVote(Position.START, false));
    input(new Fact.Received(B, rival));
    assertThat(raft.wakeAt() - now).isGreaterThanOrEqualTo(RaftProtocol.RESPONSE_TIMEOUT_MILLIS);
    input(new Fact.PeerGone(C));
    input(new Fact.Received(B, rival));
    assertThat(raft.wakeAt() - now).isLessThan(100);
  }
}
