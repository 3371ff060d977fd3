package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.Append;
import aitta.core.raft.Message.Appended;
import aitta.core.raft.Message.Body;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.RequestVote;
import aitta.core.raft.Message.Signal;
import aitta.core.raft.Message.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests leadership transfer after the owners have changed from {A,B,C} to {A,B,D}. Idle replicas
 * have no timers, so each replica must complete the transition without outside help.
 */
class LeadershipTransferTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");
  private static final Members MEMBERS = new Members(2, List.of(A, B, D), List.of(A, B, C));
  private static final Position LAST = new Position(1, 1, 1);
  private static final Position BEGUN = new Position(2, 2, 2);
  private static final HardState KEPT = HardState.fresh().epoch(1).vote(1, A);

  private RaftProtocol raft;
  private long now;

  @Test
  void leaderRemovedFromTheReplicaSetRetriesTheTransferIfItsMessagesAreLost() {
    start(C, KEPT);
    wake();
    receive(A, 1, new Vote(true));
    receive(B, 1, new Vote(true));
    receive(A, 2, new Vote(false));
    receive(B, 2, new Vote(false));
    MEMBERS.owners().forEach(owner -> receive(owner, 2, new Appended(BEGUN.index())));
    assertThat(raft.leader()).contains(C);
    for (int i = 0; i < 2 * MEMBERS.owners().size(); i++) {
      assertThat(wake()).contains(Signal.TAKE_OVER);
    }
  }

  @Test
  void replicaWithAFullDiskAcceptsLeadershipOnlyFromALeaderBeingRemoved() {
    start(A, KEPT);
    input(Fact.Signal.HAND_OVER);
    assertThat(receive(B, 2, Signal.TAKE_OVER)).containsExactly(Signal.FIND_LEADER);
    assertThat(receive(C, 3, Signal.TAKE_OVER)).contains(new RequestVote(LAST, false));
  }

  /**
   * A has lost its data. B and D responded to its recovery request before the new epoch had an
   * entry, so A also needed a response from C. But C has since left the cluster.
   */
  @Test
  void wipedReplicaRecoversFromTheLeaderEvenIfARemovedReplicaIsUnreachable() {
    long id = start(A, HardState.fresh().lost());
    assertThat(raft.role).isInstanceOf(Recovering.class);
    assertThat(receive(B, 2, new Append(BEGUN, List.of(), 2, 0)))
        .singleElement()
        .isInstanceOf(RecoveryRequest.class);
    receive(B, 2, new RecoveryResponse(id, BEGUN, BEGUN, false, false));
    input(new Fact.PeerGone(C));
    assertThat(raft.role).isInstanceOf(Follower.class);
  }

  /**
   * Starts a replica, delivers the owners' recovery responses, and returns the id of the recovery
   * request.
   */
  private long start(NodeId self, HardState state) {
    Position base = state.isLost() ? Position.START : LAST;
    PersistentState saved =
        new PersistentState(state, LogOutline.after(base), base.index(), Map.of());
    raft = LoadsAll.start(self, MEMBERS, saved, () -> 1L << 33);
    long id = ((RecoveryRequest) input(Fact.Signal.TICK).get(0)).id();
    MEMBERS
        .owners()
        .forEach(owner -> receive(owner, 1, new RecoveryResponse(id, LAST, LAST, false, false)));
    return id;
  }

  private List<Body> wake() {
    assertThat(raft.wakeAt).isNotEqualTo(RaftProtocol.NEVER);
    now = raft.wakeAt;
    return input(Fact.Signal.TICK);
  }

  private List<Body> receive(NodeId from, long term, Body body) {
    return input(new Fact.Received(from, new Message(MEMBERS.epoch(), term, body)));
  }

  /**
   * Passes an input to the replica and returns the messages that it sends. Writes complete
   * immediately.
   */
  private List<Body> input(Fact fact) {
    Effects effects = LoadsAll.on(raft, fact, now);
    List<Body> sent = new ArrayList<>();
    effects.messages().forEach(one -> sent.add(one.message().body()));
    if (effects.write() != null) {
      sent.addAll(input(new Fact.Persisted(effects.write().number())));
    }
    return sent;
  }
}
