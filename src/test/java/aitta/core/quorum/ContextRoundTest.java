package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static aitta.core.quorum.SiblingsSamples.overwritten;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContextRoundTest {
  private static final Siblings WRITTEN = overwritten(Siblings.EMPTY, 101, 1);

  @Test
  void asksOnlyAsManyOwnersAsTheQuorumNeeds() {
    ContextRound round = new ContextRound(1, true, nodes("b", "c"));
    assertThat(round.nextTargets()).containsExactly(node("b"));
    assertThat(round.isDone()).isFalse();
    round.replied(node("b"), WRITTEN.seen(), true);
    assertThat(round.isDone()).isTrue();
    assertThat(round.context().context().covers(new Dot(101, 1))).isTrue();
  }

  @Test
  void staleReplicaContributesItsCausalContextButAnotherReplicaIsStillAsked() {
    ContextRound round = new ContextRound(1, true, nodes("b", "c"));
    round.nextTargets();
    round.replied(node("b"), WRITTEN.seen(), false);
    assertThat(round.isDone()).isFalse();
    assertThat(round.nextTargets()).containsExactly(node("c"));
    assertThat(round.context().context().covers(new Dot(101, 1))).isTrue();
  }

  @Test
  void quorumCheckCountsResponsesFromReplicasThatAreCatchingUp() {
    ContextRound round = new ContextRound(1, false, nodes("b", "c"));
    round.nextTargets();
    round.failed(node("c"));
    assertThat(round.hasQuorum()).isFalse();
    round.replied(node("b"), WRITTEN.seen(), false);
    assertThat(round.hasQuorum()).isTrue();
    assertThat(new ContextRound(0, false, List.of()).hasQuorum()).isTrue();
  }

  @Test
  void ownersThatAreCatchingUpMayBeAskedAgain() {
    ContextRound round = new ContextRound(1, true, nodes("b"));
    round.nextTargets();
    round.replied(node("b"), Siblings.EMPTY.seen(), false);
    assertThat(round.isDone()).isTrue();
    assertThat(round.lacksCaughtUp()).isTrue();
    assertThat(round.catchingUp()).containsExactly(node("b"));
    round.replied(node("b"), WRITTEN.seen(), true);
    assertThat(round.lacksCaughtUp()).isFalse();
    assertThat(round.catchingUp()).isEmpty();
    assertThat(round.responseCount()).isEqualTo(1);
    assertThat(round.context().context().covers(new Dot(101, 1))).isTrue();
  }

  @Test
  void localReplicaCountsAsUpToDateOnceItHasCaughtUp() {
    ContextRound round = new ContextRound(0, false, List.of());
    assertThat(round.lacksCaughtUp()).isTrue();
    round.setOwnCaughtUp(true);
    assertThat(round.lacksCaughtUp()).isFalse();
    assertThat(new ContextRound(1, true, List.of()).lacksCaughtUp())
        .as("no replica is catching up")
        .isFalse();
  }

  @Test
  void causalContextReadFinishesOnceAllOwnersHaveFailed() {
    ContextRound round = new ContextRound(2, true, nodes("b", "c"));
    assertThat(round.nextTargets()).hasSize(2);
    round.failed(node("b"));
    assertThat(round.isDone()).isFalse();
    round.failed(node("c"));
    assertThat(round.isDone()).isTrue();
    assertThat(new ContextRound(0, true, List.of()).isDone()).isTrue();
  }

  @Test
  void asksAllRemainingOwnersWhenResponsesAreSlow() {
    ContextRound round = new ContextRound(1, true, nodes("b", "c"));
    round.nextTargets();
    assertThat(round.slow(node -> true)).containsExactly(node("c"));
    round.replied(node("c"), WRITTEN.seen(), true);
    assertThat(round.isDone()).isTrue();
  }

  @Test
  void coordinatorDoesNotCountTowardsTheQuorumWhileItIsCatchingUp() {
    ContextRound round = new ContextRound(1, false, nodes("b", "c"));
    assertThat(round.nextTargets()).containsExactly(node("b"), node("c"));
    round.replied(node("b"), Siblings.EMPTY.seen(), true);
    assertThat(round.isDone()).isFalse();
    round.replied(node("c"), WRITTEN.seen(), true);
    assertThat(round.isDone()).isTrue();
    assertThat(round.context().context().covers(new Dot(101, 1))).isTrue();
  }

  @Test
  void usesCausalContextFromStaleReplicasIfTooFewAreUpToDate() {
    ContextRound round = new ContextRound(1, false, nodes("b"));
    assertThat(round.nextTargets()).containsExactly(node("b"));
    round.replied(node("b"), WRITTEN.seen(), false);
    assertThat(round.isDone()).isTrue();
    assertThat(round.context().context().covers(new Dot(101, 1))).isTrue();
    assertThat(new ContextRound(0, false, List.of()).isDone()).isTrue();
  }
}
