package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.raft.HardState.Loss;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Corrupts the state of a leader, as a bug would, and expects its next step to return no effects.
 */
class InvariantsTest {
  private static final NodeId A = new NodeId("a");

  static Stream<Arguments> bugs() {
    return Stream.of(
        bug("beyond the last entry", raft -> raft.commitIndex++),
        bug("is applied, but only", raft -> raft.lastApplied++),
        bug("leads without its own vote", raft -> raft.state = raft.state.vote(7, null)),
        bug(
            "may have lost data has the role",
            raft -> raft.state = raft.state.lost(Loss.SUSPECTED)));
  }

  private static Arguments bug(String message, Consumer<RaftProtocol> corrupt) {
    return Arguments.of(message, corrupt);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void corruptedStateIsNeitherPersistedNorSent(String message, Consumer<RaftProtocol> corrupt) {
    RaftProtocol raft = soleLeader();
    corrupt.accept(raft);
    assertThatThrownBy(() -> raft.on(Fact.Signal.TICK, 60_000))
        .isInstanceOf(Invariant.Violation.class)
        .hasMessageContaining(message);
  }

  private static RaftProtocol soleLeader() {
    PersistentState empty =
        new PersistentState(HardState.fresh(), LogOutline.after(Position.START), 0, Map.of());
    RaftProtocol raft =
        LoadsAll.start(A, new Members(1, List.of(A), List.of()), empty, new Random(1));
    for (int second = 0; second < 5; second++) {
      Effects effects = LoadsAll.on(raft, Fact.Signal.TICK, second * 1000);
      while (effects.write() != null) {
        effects = LoadsAll.on(raft, new Fact.Persisted(effects.write().number()), second * 1000);
      }
    }
    assertThat(raft.nextProposalPosition()).isPresent();
    return raft;
  }
}
