package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.RequestVote;
import aitta.core.raft.Message.Vote;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link RaftProtocol#isReplicated}, which determines whether a leader may discard its
 * damaged state machine. A has committed nine entries with C, which is no longer an owner. B, if it
 * is an owner, has six entries. A restarts and is elected.
 */
class ReplicatedTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final Position SIX = new Position(1, 1, 6);
  private static final Position NINE = new Position(1, 1, 9);
  private static final Members TWO_LEFT = new Members(2, List.of(A, B), List.of(A, B, C));

  private RaftProtocol raft;
  private Position ofFormerOwner;
  private long wakeAt;

  @Test
  void raftLogCountsAsReplicatedIfAFormerReplicaHasAllCommittedEntries() {
    lead(TWO_LEFT, NINE);
    assertThat(raft.isReplicated()).isTrue();
  }

  @Test
  void raftLogCountsAsReplicatedEvenIfTheFormerReplicaHasAnExtraUncommittedEntry() {
    lead(TWO_LEFT, new Position(1, 1, 10));
    assertThat(raft.isReplicated()).isTrue();
  }

  @Test
  void raftLogCountsAsReplicatedEvenIfTheFormerReplicaLacksAnUncommittedEntry() {
    lead(TWO_LEFT, NINE, new Entry(new Position(1, 1, 10), () -> 1));
    assertThat(raft.isReplicated()).isTrue();
  }

  @Test
  void raftLogDoesNotCountAsReplicatedIfEveryPeerLacksACommittedEntry() {
    lead(TWO_LEFT, SIX);
    assertThat(raft.isReplicated()).isFalse();
  }

  @Test
  void formerReplicaCountsAsACopyOfTheRaftLogOnlyWhileReachable() {
    lead(TWO_LEFT, NINE);
    raft.on(new Fact.PeerGone(C), 0);
    assertThat(raft.isReplicated()).isFalse();
    raft.on(new Fact.PeerBack(C), 0);
    assertThat(raft.isReplicated()).isTrue();
  }

  @Test
  void formerReplicaStopsCountingAsACopyOfTheRaftLogAfterItRestarts() {
    lead(TWO_LEFT, NINE);
    raft.on(
        new Fact.Received(C, new Message(2, 0, new RecoveryRequest(7, false, Position.START))), 0);
    assertThat(raft.isReplicated()).isFalse();
  }

  /** A sole owner commits by itself, after which the former owner deletes its data. */
  @Test
  void raftLogOfASingleReplicaGroupDoesNotCountAsReplicated() {
    lead(new Members(2, List.of(A), List.of(A, C)), NINE);
    assertThat(raft.isReplicated()).isFalse();
  }

  private void lead(Members members, Position formerOwnerHas, Entry... open) {
    ofFormerOwner = formerOwnerHas;
    LogOutline log = LogOutline.after(NINE);
    for (Entry entry : open) {
      log = log.with(entry);
    }
    PersistentState saved =
        new PersistentState(HardState.fresh().epoch(1).vote(1, A), log, 9, Map.of());
    raft = LoadsAll.start(A, members, saved, () -> 1L << 33, open);
    for (int ticks = 0; ticks < 5 && raft.leader().isEmpty(); ticks++) {
      input(Fact.Signal.TICK, wakeAt);
    }
    assertThat(raft.leader()).contains(A);
  }

  /**
   * Passes an input to A. The simulated peers respond to recovery and vote requests, but not to
   * appends.
   */
  private void input(Fact fact, long now) {
    Effects effects = LoadsAll.on(raft, fact, now);
    wakeAt = effects.wakeAtMillis();
    for (Effects.OutgoingMessage sent : effects.messages()) {
      Position has = sent.to().equals(C) ? ofFormerOwner : SIX;
      if (sent.message().body() instanceof RecoveryRequest recovery) {
        respond(sent, new RecoveryResponse(recovery.id(), has, has, false, false), now);
      } else if (sent.message().body() instanceof RequestVote request
          && has.compareTo(request.last()) <= 0) {
        respond(sent, new Vote(request.isPreVote()), now);
      }
    }
    if (effects.write() != null) {
      input(new Fact.Persisted(effects.write().number()), now);
    }
  }

  private void respond(Effects.OutgoingMessage to, Message.Body body, long now) {
    input(new Fact.Received(to.to(), new Message(2, to.message().term(), body)), now);
  }
}
