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
 * A has decided nine entries with C, who is no owner any more. B, if it is one, has six. A starts
 * and is elected: may it drop its table, should that be damaged?
 */
class ReplicatedTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final Position SIX = new Position(1, 1, 6);
  private static final Position NINE = new Position(1, 1, 9);
  private static final Members TWO_LEFT = new Members(2, List.of(A, B), List.of(A, B, C));

  private RaftProtocol log;
  private Position ofFormerOwner;
  private long wakeAt;

  @Test
  void formerOwnerKeepsAllUntilTheOtherOwnerHasIt() {
    lead(TWO_LEFT, NINE);
    assertThat(log.isReplicated()).isTrue();
  }

  @Test
  void itMayHaveAnEntryMoreThatWasNeverDecided() {
    lead(TWO_LEFT, new Position(1, 1, 10));
    assertThat(log.isReplicated()).isTrue();
  }

  @Test
  void itNeedNotHaveAnEntryThatIsStillOpen() {
    lead(TWO_LEFT, NINE, new Entry(new Position(1, 1, 10), () -> 1));
    assertThat(log.isReplicated()).isTrue();
  }

  @Test
  void formerOwnerThatLacksAnEntryDoesNotCount() {
    lead(TWO_LEFT, SIX);
    assertThat(log.isReplicated()).isFalse();
  }

  @Test
  void formerOwnerCountsOnlyWhileItCanBeReached() {
    lead(TWO_LEFT, NINE);
    log.on(new Fact.PeerGone(C), 0);
    assertThat(log.isReplicated()).isFalse();
    log.on(new Fact.PeerBack(C), 0);
    assertThat(log.isReplicated()).isTrue();
  }

  @Test
  void formerOwnerThatHasRestartedMayHaveLostItsTable() {
    lead(TWO_LEFT, NINE);
    log.on(
        new Fact.Received(C, new Message(2, 0, new RecoveryRequest(7, false, Position.START))), 0);
    assertThat(log.isReplicated()).isFalse();
  }

  /** It decides alone, and then the former owner gives up its table. */
  @Test
  void singleOwnerHasTheOnlyCopy() {
    lead(new Members(2, List.of(A), List.of(A, C)), NINE);
    assertThat(log.isReplicated()).isFalse();
  }

  private void lead(Members members, Position formerOwnerHas, Entry... open) {
    ofFormerOwner = formerOwnerHas;
    PersistentState saved =
        new PersistentState(
            HardState.fresh().epoch(1).vote(1, A), NINE, List.of(open), 9, Map.of());
    log = new RaftProtocol(A, members, saved, () -> 1L << 33);
    for (int ticks = 0; ticks < 5 && log.leader().isEmpty(); ticks++) {
      tell(Fact.Signal.TICK, wakeAt);
    }
    assertThat(log.leader()).contains(A);
  }

  /** The others answer all but entries. */
  private void tell(Fact fact, long now) {
    Effects effects = log.on(fact, now);
    wakeAt = effects.wakeAtMillis();
    for (Effects.OutgoingMessage sent : effects.messages()) {
      Position has = sent.to().equals(C) ? ofFormerOwner : SIX;
      if (sent.message().body() instanceof RecoveryRequest recall) {
        answer(sent, new RecoveryResponse(recall.id(), has, has, false, false), now);
      } else if (sent.message().body() instanceof RequestVote request
          && has.compareTo(request.last()) <= 0) {
        answer(sent, new Vote(request.isTrial()), now);
      }
    }
    if (effects.write() != null) {
      tell(new Fact.Persisted(effects.write().number()), now);
    }
  }

  private void answer(Effects.OutgoingMessage to, Message.Body body, long now) {
    tell(new Fact.Received(to.to(), new Message(2, to.message().term(), body)), now);
  }
}
