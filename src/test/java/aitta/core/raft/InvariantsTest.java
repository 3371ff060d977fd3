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
        bug(
            "beyond the last entry",
            raft -> Clones.overwrite(raft, "commitIndex", raft.commitIndex() + 1)),
        bug(
            "is applied, but only",
            raft -> Clones.overwrite(raft, "lastApplied", raft.lastApplied() + 1)),
        bug("leads without its own vote", raft -> raft.beginTerm(7, null)),
        bug("may have lost data has the role", raft -> raft.suspectLoss(Loss.SUSPECTED)));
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

  static Stream<Arguments> illegalTransitions() {
    return Stream.of(
        bug("beyond the last entry", raft -> raft.commitUpTo(raft.log().lastIndex() + 1)),
        bug("cannot vote for", raft -> raft.voteFor(new NodeId("b"))),
        bug("cannot complete recovery", raft -> raft.completeRecovery(raft.state())),
        bug("did not expect one", raft -> raft.installSnapshot(raft.applied())));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("illegalTransitions")
  void illegalTransitionFailsAtOnce(String message, Consumer<RaftProtocol> transition) {
    RaftProtocol raft = soleLeader();
    assertThatThrownBy(() -> transition.accept(raft))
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
