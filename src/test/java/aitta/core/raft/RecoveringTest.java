package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.RecoveryRequest;
import aitta.core.raft.Message.RecoveryResponse;
import aitta.core.raft.Message.RequestVote;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecoveringTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final NodeId D = new NodeId("d");

  /** Entry 7 was decided on A and C. D replaces C, and A starts from a copy that ends with 6. */
  @Test
  void anOlderCopyWaitsForTheOwnerBeforeUntilTheEpochHasBegun() {
    Position six = new Position(1, 1, 6);
    Members members = new Members(2, List.of(A, B, D), List.of(A, B, C));
    PersistentState saved =
        new PersistentState(HardState.fresh().epoch(1).vote(1, A), six, List.of(), 6, Map.of());
    RaftProtocol log = new RaftProtocol(A, members, saved.lost(), () -> 1L << 33);
    Effects started = log.on(Fact.Signal.TICK, 0);
    log.on(new Fact.Persisted(started.write().number()), 0);
    long id = ((RecoveryRequest) started.messages().get(0).message().body()).id();

    hear(log, B, new RecoveryResponse(id, six, six, false, false));
    hear(log, D, new RecoveryResponse(id, Position.START, Position.START, false, false));
    assertThat(log.phase).isInstanceOf(Recovering.class);

    Position seven = new Position(1, 1, 7);
    Effects told = hear(log, C, new RecoveryResponse(id, seven, seven, true, false));
    log.on(new Fact.Persisted(told.write().number()), 0);
    assertThat(hear(log, B, new RequestVote(six, true)).messages()).isEmpty();
    assertThat(hear(log, C, new RequestVote(seven, true)).messages()).hasSize(1);
  }

  /** The same, but B was away from the beginning, and A has lost its disk: all three are empty. */
  @Test
  void aLostDiskIsNotTakenForANewLogWhileTheOwnerBeforeHasNotAnswered() {
    RaftProtocol log = emptyAmongEmptyOwners();
    long id = ((Recovering) log.phase).id();
    assertThat(log.isWaiting()).as("an operator can accept the loss").isTrue();

    Position seven = new Position(1, 1, 7);
    Effects told = hear(log, C, new RecoveryResponse(id, seven, seven, true, false));
    log.on(new Fact.Persisted(told.write().number()), 0);
    assertThat(hear(log, B, new RequestVote(Position.START, true)).messages()).isEmpty();
    assertThat(hear(log, C, new RequestVote(seven, true)).messages()).hasSize(1);
  }

  /** That B and D are empty does not show that there never was a log. */
  @Test
  void theOwnerBeforeIsNotGivenUpWithoutAnOperator() {
    RaftProtocol log = emptyAmongEmptyOwners();
    log.on(new Fact.Reconfigured(new Members(2, List.of(A, B, D), List.of(A, B, C), Set.of(C))), 0);
    assertThat(log.isWaiting()).isTrue();
  }

  private static RaftProtocol emptyAmongEmptyOwners() {
    Members members = new Members(2, List.of(A, B, D), List.of(A, B, C));
    PersistentState saved = PersistentState.of(HardState.fresh()).lost();
    RaftProtocol log = new RaftProtocol(A, members, saved, () -> 1L << 33);
    Effects started = log.on(Fact.Signal.TICK, 0);
    log.on(new Fact.Persisted(started.write().number()), 0);
    long id = ((RecoveryRequest) started.messages().get(0).message().body()).id();
    log.on(new Fact.PeerGone(C), 0);
    hear(log, B, new RecoveryResponse(id, Position.START, Position.START, false, false));
    hear(log, D, new RecoveryResponse(id, Position.START, Position.START, false, false));
    assertThat(log.phase).isInstanceOf(Recovering.class);
    return log;
  }

  private static Effects hear(RaftProtocol log, NodeId from, Message.Body body) {
    return log.on(new Fact.Received(from, new Message(2, 1, body)), 0);
  }
}
