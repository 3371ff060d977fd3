package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.Message.Append;
import aitta.core.raft.Message.Appended;
import aitta.core.raft.Message.Body;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.RequestVote;
import aitta.core.raft.Message.Signal;
import aitta.core.raft.Message.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  void busyLeaderPausesUntilAPreferredOwnerOutsideTheFastestMajorityCanTakeOver() {
    long last = leadOneEntryAheadOfA();
    assertThat(raft.nextProposalPosition()).isEmpty();
    now += 200;
    assertThat(receive(A, 2, new Appended(last))).contains(Signal.TAKE_OVER);
    now += 300; // The request for votes takes a round trip to arrive.
    input(Fact.Signal.TICK);
    assertThat(raft.nextProposalPosition()).isEmpty();
    wake();
    commitWithD();
    assertThat(raft.nextProposalPosition()).isPresent();
  }

  @Test
  void slowPreferredOwnerPausesTheLeaderOnlyBrieflyAndRarely() {
    long sent = leadOneEntryAheadOfA();
    int ticks = 240;
    int paused = 0;
    for (int tick = 1; tick <= ticks; tick++) {
      if (raft.nextProposalPosition().isEmpty()) {
        paused++;
      } else {
        long last = commitWithD();
        if (tick % 8 == 0) {
          receive(A, 2, new Appended(sent));
          sent = last;
        }
      }
      wake();
    }
    assertThat(paused).isBetween(5, ticks / 20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void drainingLeaderHandsOverToALaggingFollowerOnlyOnceItHasCaughtUp(boolean needsSnapshot) {
    start(A, KEPT);
    wake();
    List.of(B, D).forEach(voter -> receive(voter, 1, new Vote(true)));
    List.of(B, D).forEach(voter -> receive(voter, 2, new Vote(false)));
    receive(D, 2, new Appended(BEGUN.index()));
    long last = commitWithD();
    if (needsSnapshot) {
      receive(B, 2, Signal.COPYING);
    }
    for (int i = 0; i < 3; i++) {
      input(Fact.Signal.HAND_OVER);
      assertThat(((Leader) raft.role()).transferTarget()).isEqualTo(D);
      receive(D, 2, Signal.FIND_LEADER); // D declines.
    }
    assertThat(receive(B, 2, new Appended(last))).contains(Signal.TAKE_OVER);
  }

  /** Elects B, which commits an entry that A has yet to acknowledge. Returns the entry's index. */
  private long leadOneEntryAheadOfA() {
    start(B, KEPT);
    wake();
    List.of(A, D).forEach(voter -> receive(voter, 1, new Vote(true)));
    List.of(A, D).forEach(voter -> receive(voter, 2, new Vote(false)));
    receive(D, 2, new Appended(BEGUN.index()));
    long last = commitWithD();
    receive(A, 2, new Appended(BEGUN.index()));
    return last;
  }

  private long commitWithD() {
    Position at = raft.nextProposalPosition().orElseThrow();
    input(new Fact.Propose(at, new Text("x")));
    receive(D, 2, new Appended(at.index()));
    return at.index();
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
    long id = start(A, HardState.fresh().lost(Loss.SUSPECTED));
    assertThat(raft.role()).isInstanceOf(Recovering.class);
    assertThat(receive(B, 2, new Append(BEGUN, List.of(), 2, 0)))
        .singleElement()
        .isInstanceOf(RecoveryRequest.class);
    receive(B, 2, new RecoveryResponse(id, BEGUN, Holdings.of(BEGUN), false, Loss.NONE));
    input(new Fact.PeerGone(C));
    assertThat(raft.role()).isInstanceOf(Follower.class);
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
        .forEach(owner ->
            receive(owner, 1, new RecoveryResponse(id, LAST, Holdings.of(LAST), false, Loss.NONE)));
    return id;
  }

  private List<Body> wake() {
    assertThat(raft.wakeAt()).isNotEqualTo(RaftProtocol.NEVER);
    now = raft.wakeAt();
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
