package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.deleted;
import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static aitta.core.quorum.SiblingsSamples.overwritten;
import static aitta.core.quorum.SiblingsSamples.withSibling;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.quorum.ReadRound.GiveUp;
import aitta.core.quorum.ReadRound.Plan;
import aitta.core.quorum.ReadRound.ReplicaRequest;
import aitta.core.quorum.ReadRound.Respond;
import aitta.core.quorum.ReadRound.SendRequests;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Newest;
import aitta.core.version.Siblings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadRoundTest {
  private static final Siblings OLD = overwritten(Siblings.EMPTY, 101, 1);
  private static final Siblings NEW = overwritten(OLD, 102, 1);

  private static ReadRound round(
      int r, List<NodeId> here, List<NodeId> away, List<NodeId> fallbacks) {
    return new ReadRound(new Plan(here, away, fallbacks, r, false), 0);
  }

  private static List<ReplicaRequest> requests(ReadRound round) {
    return ((SendRequests) round.step()).requests();
  }

  @Test
  void asksOneOwnerForDataAndTheOthersForDigests() {
    ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
    assertThat(requests(round))
        .containsExactly(
            new ReplicaRequest(node("a"), false, true),
            new ReplicaRequest(node("b"), false, false));
    assertThat(requests(round)).isEmpty();
  }

  @Test
  void fetchesTheFullValueFromOnlyOneReplicaWhenDigestsMatch() {
    ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
    round.step();
    round.replied(node("a"), NEW.digest(), true); // the value is too large for the first response
    round.replied(node("b"), NEW.digest(), true);
    assertThat(requests(round)).containsExactly(new ReplicaRequest(node("a"), false, true));
    round.failed(node("a"));
    assertThat(requests(round)).contains(new ReplicaRequest(node("c"), false, true));
  }

  @Test
  void respondsOnceAReadQuorumHasReplied() {
    ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
    round.step();
    round.replied(node("b"), NEW.digest(), true);
    assertThat(requests(round)).isEmpty();
    round.replied(node("a"), NEW, true);
    assertThat(round.step()).isEqualTo(new Respond(NEW, 2, List.of()));
  }

  @Test
  void repairsAStaleOwnerWithTheVersionFetchedAfterADigestMismatch() {
    ReadRound round = round(2, nodes("a", "b"), List.of(), List.of());
    round.step();
    round.replied(node("a"), OLD, true);
    round.replied(node("b"), NEW.digest(), true);
    assertThat(requests(round)).containsExactly(new ReplicaRequest(node("b"), false, true));
    assertThat(requests(round)).isEmpty();
    round.replied(node("b"), NEW, true);
    assertThat(round.step()).isEqualTo(new Respond(NEW, 2, nodes("a")));
  }

  /**
   * Read repair must not resurrect deleted versions whose tombstones were garbage-collected while
   * the lagging replica was down.
   */
  @Test
  void readRepairSkipsVersionsKnownOnlyToAReplicaThatIsCatchingUp() {
    ReadRound round = round(2, nodes("a", "b"), List.of(), List.of());
    round.step();
    round.replied(node("a"), NEW, false);
    round.replied(node("b"), Siblings.EMPTY.digest(), true);
    assertThat(round.step()).isEqualTo(new Respond(NEW, 2, List.of()));

    ReadRound other = round(2, nodes("a", "b"), List.of(), List.of());
    other.step();
    other.replied(node("a"), NEW, true);
    other.replied(node("b"), OLD.digest(), false);
    assertThat(other.step()).isEqualTo(new Respond(NEW, 2, nodes("b")));
  }

  /**
   * A version that only the lagging replica has may have been deleted, and its tombstone already
   * garbage-collected on the other owners.
   */
  @Test
  void ignoresAReplicaThatIsCatchingUpWhenEnoughOtherOwnersRespond() {
    ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
    round.step();
    round.replied(node("a"), OLD, false);
    assertThat(requests(round)).containsExactly(new ReplicaRequest(node("c"), false, false));
    round.replied(node("b"), Siblings.EMPTY.digest(), true);
    assertThat(requests(round)).isEmpty();
    round.replied(node("c"), Siblings.EMPTY.digest(), true);
    assertThat(round.step()).isEqualTo(new Respond(Siblings.EMPTY, 2, List.of()));
  }

  @Test
  void aReplicaThatIsCatchingUpIsRepairedFromTheOthers() {
    ReadRound round = round(1, nodes("a", "b"), List.of(), List.of());
    round.step();
    round.replied(node("a"), OLD, false);
    assertThat(requests(round)).containsExactly(new ReplicaRequest(node("b"), false, true));
    round.replied(node("b"), NEW, true);
    assertThat(round.step()).isEqualTo(new Respond(NEW, 1, nodes("a")));
  }

  @Test
  void staleReplicaCountsTowardsTheQuorumIfTheRemainingReplicaFailsOrIsSlow() {
    for (int how = 0; how < 3; how++) {
      ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
      round.step();
      round.replied(node("a"), NEW, false);
      round.replied(node("b"), OLD.digest(), true);
      assertThat(requests(round)).hasSize(1);
      if (how == 0) {
        round.failed(node("c"));
      } else if (how == 1) {
        round.slow();
      } else {
        round.late();
      }
      assertThat(round.step()).isEqualTo(new Respond(NEW, 2, List.of()));
    }
  }

  @Test
  void staleReplicaCountsTowardsTheQuorumImmediatelyIfTheOthersAreUnreachable() {
    ReadRound round = round(1, nodes("a"), nodes("b", "c"), List.of());
    round.step();
    round.replied(node("a"), OLD, false);
    assertThat(round.step()).isEqualTo(new Respond(OLD, 1, List.of()));
    ReadRound withFallbacks = round(2, nodes("a"), nodes("b", "c"), nodes("d", "e"));
    withFallbacks.step();
    withFallbacks.replied(node("a"), OLD, false);
    withFallbacks.replied(node("d"), Siblings.EMPTY, true);
    assertThat(withFallbacks.step()).isEqualTo(new Respond(OLD, 2, List.of()));
  }

  @Test
  void strictReadsIgnoreVersionsKnownOnlyToReplicasThatAreCatchingUp() {
    ReadRound round =
        new ReadRound(new Plan(nodes("a", "b", "c"), List.of(), List.of(), 2, true), 0);
    round.step();
    round.replied(node("a"), OLD, false);
    round.step();
    round.replied(node("b"), Siblings.EMPTY.digest(), true);
    round.replied(node("c"), Siblings.EMPTY.digest(), true);
    assertThat(round.step()).isEqualTo(new Respond(Siblings.EMPTY, 2, List.of()));
  }

  @Test
  void asksAnotherReplicaIfTheReplicaWithTheNewestValueIsSlow() {
    ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
    round.step();
    round.replied(node("a"), OLD, true);
    round.replied(node("b"), NEW.digest(), true);
    round.step();
    round.slow();
    assertThat(requests(round)).containsExactly(new ReplicaRequest(node("c"), false, true));
    round.replied(node("c"), NEW, true);
    assertThat(round.step()).isEqualTo(new Respond(NEW, 3, nodes("a")));
  }

  @Test
  void versionIsNotReturnedIfAnotherReplicaHasSupersededIt() {
    Siblings gone = deleted(OLD, 102, 1);
    Siblings forgotten = new Siblings(gone.context(), List.of(), gone.newest());
    ReadRound round = round(2, nodes("a", "b"), List.of(), List.of());
    round.step();
    round.replied(node("a"), OLD, true);
    round.replied(node("b"), forgotten.digest(), true);
    Respond response = (Respond) round.step();
    assertThat(response.merged().versions()).isEmpty();
    assertThat(response.repairs()).containsExactly(node("a"));
  }

  @Test
  void givesUpOnlyAfterTryingEveryOwner() {
    ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
    round.step();
    round.failed(node("a"));
    assertThat(requests(round)).extracting(ReplicaRequest::node).containsExactly(node("c"));
    round.replied(node("b"), NEW.digest(), true);
    round.step();
    round.failed(node("c"));
    round.failed(node("b"));
    assertThat(round.step()).isEqualTo(new GiveUp(2, 0, List.of()));
  }

  @Test
  void sendsAHedgedRequestWhenResponsesAreSlow() {
    ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
    round.step();
    round.slow();
    assertThat(requests(round)).containsExactly(new ReplicaRequest(node("c"), false, true));
    round.replied(node("c"), NEW, true);
    round.replied(node("b"), NEW.digest(), true);
    assertThat(round.step()).isInstanceOf(Respond.class);
  }

  @Test
  void fallbackNodesCountTowardsTheReadQuorumWhileOwnersAreDown() {
    ReadRound round = round(2, nodes("a"), nodes("b", "c"), nodes("x"));
    assertThat(requests(round))
        .extracting(ReplicaRequest::node)
        .containsExactly(node("a"), node("x"));
    round.replied(node("a"), OLD, true);
    round.replied(node("x"), NEW, true);
    assertThat(round.step()).isEqualTo(new Respond(NEW, 2, nodes("a")));
  }

  @Test
  void reportsAKeyAsAbsentOnlyAfterAnOwnerHasResponded() {
    ReadRound round = round(2, List.of(), nodes("a", "b"), nodes("x", "y"));
    round.step();
    round.replied(node("x"), Siblings.EMPTY, true);
    round.replied(node("y"), Siblings.EMPTY, true);
    assertThat(requests(round)).extracting(ReplicaRequest::node).containsExactly(node("a"));
    round.replied(node("a"), Siblings.EMPTY, true);
    assertThat(round.step()).isEqualTo(new Respond(Siblings.EMPTY, 3, List.of()));
  }

  @Test
  void returnsHintsFromFallbackNodesWhenNoOwnerIsReachable() {
    ReadRound round = round(2, List.of(), nodes("a", "b", "c"), nodes("x", "y"));
    round.step();
    round.replied(node("x"), NEW, true);
    round.replied(node("y"), Siblings.EMPTY, true);
    assertThat(round.step()).isEqualTo(new Respond(NEW, 2, List.of()));
  }

  @Test
  void asksUnreachableOwnersOnlyAsALastResort() {
    ReadRound round = round(2, nodes("a"), nodes("b", "c"), List.of());
    assertThat(requests(round))
        .extracting(ReplicaRequest::node)
        .containsExactly(node("a"), node("b"));
    round.replied(node("a"), NEW, true);
    assertThat(requests(round)).isEmpty();
    round.slow();
    assertThat(requests(round)).extracting(ReplicaRequest::node).containsExactly(node("c"));
    round.slow();
    assertThat(round.step()).isEqualTo(new GiveUp(2, 1, List.of()));
  }

  @Test
  void strictQuorumExcludesFallbackNodesAndReplicasThatAreCatchingUp() {
    ReadRound round =
        new ReadRound(new Plan(nodes("a", "b", "c"), List.of(), nodes("x"), 2, true), 0);
    round.step();
    round.replied(node("a"), NEW, false);
    round.replied(node("b"), NEW.digest(), true);
    assertThat(requests(round)).containsExactly(new ReplicaRequest(node("c"), false, true));
    round.replied(node("c"), NEW, true);
    assertThat(round.step()).isEqualTo(new Respond(NEW, 2, List.of()));
  }

  @Test
  void failedReadReportsWhichReplicasAreStillCatchingUp() {
    ReadRound round = new ReadRound(new Plan(nodes("a", "b", "c"), List.of(), nodes(), 2, true), 0);
    round.step();
    round.replied(node("a"), NEW, false);
    round.replied(node("b"), NEW.digest(), true);
    round.step();
    round.replied(node("c"), NEW.digest(), false);
    assertThat(round.step()).isEqualTo(new GiveUp(2, 1, nodes("a", "c")));
  }

  @Test
  void givesUpAtTheDeadline() {
    ReadRound round = round(2, nodes("a", "b", "c"), List.of(), List.of());
    round.step();
    round.replied(node("a"), NEW, true);
    round.late();
    assertThat(round.step()).isEqualTo(new GiveUp(2, 1, List.of()));
  }

  @Test
  void omitsTransitivelySupersededVersions() {
    Siblings a = overwritten(Siblings.EMPTY, 101, 1);
    Siblings b = overwritten(a, 102, 1);
    Siblings c =
        overwritten(new Siblings(Context.ofDot(new Dot(102, 1)), List.of(), Newest.NONE), 103, 1);
    Siblings g =
        overwritten(new Siblings(Context.ofDot(new Dot(103, 1)), List.of(), Newest.NONE), 104, 1);
    ReadRound round = round(3, nodes("x", "y", "z"), List.of(), List.of());
    round.step();
    round.replied(node("x"), a.join(g), true);
    round.replied(node("y"), b.digest(), true);
    round.replied(node("z"), c.digest(), true);
    Respond response = (Respond) round.step();
    assertThat(response.merged()).isEqualTo(a.join(g).join(b).join(c));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void resultDoesNotDependOnTheOrderOfReplies(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int run = 0; run < 300; run++) {
      Map<NodeId, Siblings> held = randomReplicas(random);
      Siblings expected = held.values().stream().reduce(Siblings.EMPTY, Siblings::join);
      List<NodeId> owners = new ArrayList<>(held.keySet());
      ReadRound round = round(owners.size(), owners, List.of(), List.of());
      List<ReplicaRequest> open = new ArrayList<>();
      ReadRound.Step step = round.step();
      while (step instanceof SendRequests asking) {
        open.addAll(asking.requests());
        assertThat(open).as("seed %d run %d", seed, run).isNotEmpty();
        ReplicaRequest ask = open.remove(random.nextInt(open.size()));
        Siblings replica = held.get(ask.node());
        if (ask.full()) {
          round.replied(ask.node(), replica, true);
        } else {
          round.replied(ask.node(), replica.digest(), true);
        }
        step = round.step();
      }
      Respond response = (Respond) step;
      assertThat(response.merged()).as("seed %d run %d", seed, run).isEqualTo(expected);
      held.forEach((node, replica) ->
          assertThat(response.repairs().contains(node)).isEqualTo(!replica.includes(expected)));
    }
  }

  private static Map<NodeId, Siblings> randomReplicas(SplittableRandom random) {
    List<Siblings> known = new ArrayList<>(List.of(Siblings.EMPTY));
    for (int i = 1; i <= 6; i++) {
      Siblings base = known.get(random.nextInt(known.size()));
      Siblings other = known.get(random.nextInt(known.size()));
      known.add(
          random.nextBoolean()
              ? overwritten(base.join(other), 100 + i, 1)
              : withSibling(base.join(other), 100 + i, 1));
    }
    Map<NodeId, Siblings> held = new HashMap<>();
    for (String name : List.of("a", "b", "c", "d")) {
      held.put(node(name), known.get(random.nextInt(known.size())));
    }
    return held;
  }
}
