package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static aitta.core.quorum.SiblingsSamples.overwritten;
import static aitta.core.quorum.SiblingsSamples.withSibling;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.version.ClientContext;
import aitta.core.version.Siblings;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests how a coordinator finds out which older versions were superseded by the version that a
 * client has read (its causal history).
 *
 * <p>In these tests, nodes a, b and c hold replicas of a key. Version b1 has replaced version a1,
 * and the client has read b1.
 */
class HistoryRoundTest {
  private static final Siblings A1 = overwritten(Siblings.EMPTY, 101, 1);
  private static final Siblings B1 = overwritten(A1, 102, 1);
  private static final ClientContext SEEN = B1.abbreviated();
  private static final ClientContext WITH_HISTORY = B1.seen();
  private static final ClientContext WITHOUT_HISTORY =
      new ClientContext(SEEN.context(), SEEN.timestamp());

  private static HistoryRound at(String self) {
    return new HistoryRound(SEEN, node(self), nodes("a", "b", "c"));
  }

  @Test
  void coordinatorAsksNoOtherReplicaIfItHasTheVersionThatTheClientRead() {
    HistoryRound round = at("b");
    assertThat(round.nextTargets()).containsExactly(node("b"));
    assertThat(round.nextTargets()).isEmpty();
    assertThat(round.isDone()).isFalse();
    round.replied(node("b"), B1.digest());
    assertThat(round.nextTargets()).isEmpty();
    assertThat(round.isDone()).isTrue();
    assertThat(round.context()).isEqualTo(WITH_HISTORY).isNotEqualTo(WITHOUT_HISTORY);
  }

  @Test
  void coordinatorThatLacksTheVersionAClientReadAsksOtherReplicasWhatItSuperseded() {
    HistoryRound round = at("a");
    round.nextTargets();
    round.replied(node("a"), A1.digest());
    assertThat(round.isDone()).isFalse();
    assertThat(round.context()).as("a1 could be concurrent with b1").isEqualTo(WITHOUT_HISTORY);
    assertThat(round.nextTargets()).containsExactly(node("b"), node("c"));
    round.replied(node("c"), B1.digest());
    assertThat(round.isDone()).isTrue();
    assertThat(round.context()).isEqualTo(WITH_HISTORY);
  }

  @Test
  void coordinatorWithoutALocalReplicaAsksEachReplicaOnceForCausalHistory() {
    HistoryRound round = at("d");
    assertThat(round.nextTargets()).isEqualTo(nodes("a", "b", "c"));
    round.replied(node("a"), A1.digest());
    assertThat(round.nextTargets()).isEmpty();
    assertThat(round.isDone()).isFalse();
  }

  @Test
  void ignoresCausalHistoryFromAReplicaWithVersionsTheClientHasNotSeen() {
    for (Siblings newer : List.of(withSibling(B1, 103, 1), overwritten(B1, 103, 1))) {
      HistoryRound round = at("b");
      round.nextTargets();
      round.replied(node("b"), newer.digest());
      assertThat(round.isDone()).isTrue();
      assertThat(round.context()).isEqualTo(WITHOUT_HISTORY);
    }
  }

  @Test
  void causalHistoriesOfTwoSiblingsAreMergedFromDifferentReplicas() {
    Siblings other = overwritten(overwritten(Siblings.EMPTY, 103, 1), 104, 1);
    Siblings both = B1.join(other);
    HistoryRound round = new HistoryRound(both.abbreviated(), node("d"), nodes("b", "c"));
    round.nextTargets();
    round.replied(node("b"), B1.digest());
    assertThat(round.isDone()).isFalse();
    round.replied(node("c"), other.digest());
    assertThat(round.isDone()).isTrue();
    assertThat(round.context()).isEqualTo(both.seen());
  }

  @Test
  void clientsCausalContextStaysUnchangedWhenAllReplicasFail() {
    HistoryRound round = at("a");
    round.nextTargets().forEach(round::failed);
    assertThat(round.isDone()).isFalse();
    round.nextTargets().forEach(round::failed);
    assertThat(round.isDone()).isTrue();
    assertThat(round.context()).isEqualTo(WITHOUT_HISTORY);
  }

  @Test
  void causalHistoryLookupFinishesImmediatelyWhenNoReplicaIsReachable() {
    HistoryRound round = new HistoryRound(SEEN, node("d"), List.of());
    assertThat(round.nextTargets()).isEmpty();
    assertThat(round.isDone()).isTrue();
  }
}
