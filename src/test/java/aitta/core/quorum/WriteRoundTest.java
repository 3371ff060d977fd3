package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.quorum.WriteRound.HintNotStored;
import aitta.core.quorum.WriteRound.HintStored;
import aitta.core.quorum.WriteRound.NotStored;
import aitta.core.quorum.WriteRound.Plan;
import aitta.core.quorum.WriteRound.Send;
import aitta.core.quorum.WriteRound.SendHint;
import aitta.core.quorum.WriteRound.SendStore;
import aitta.core.quorum.WriteRound.Stored;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteRoundTest {
  private static final List<NodeId> OWNERS = nodes("a", "b", "c");

  private static WriteRound round(
      String self, Set<NodeId> reachable, List<NodeId> fallbacks, int w) {
    return new WriteRound(
        new Plan(node(self), OWNERS, reachable, fallbacks, w, false, 0, Set.of()));
  }

  @Test
  void writeQuorumIsMetOnceEnoughReplicasHaveAcknowledged() {
    WriteRound round = round("a", Set.copyOf(OWNERS), List.of(), 2);
    assertThat(round.start()).containsExactly(new SendStore(node("b")), new SendStore(node("c")));
    round.replied(new Stored(node("c"), true, false, 0));
    assertThat(round.isMet()).isFalse();
    round.replied(new Stored(node("a"), true, false, 0));
    assertThat(round.isMet()).isTrue();
    assertThat(round.isSettled()).isFalse();
    round.replied(new Stored(node("b"), true, false, 0));
    assertThat(round.isSettled()).isTrue();
  }

  @Test
  void replicaUnderReconfigurationStoresItsOwnHintAndFreesItsFallbackNode() {
    WriteRound round = round("a", Set.copyOf(nodes("a", "b", "c", "x")), nodes("x"), 3);
    round.start();
    round.replied(new Stored(node("a"), true, false, 0));
    assertThat(round.slow()).contains(new SendHint(node("x"), Set.of(node("b"))));
    round.replied(new HintStored(node("x"), Set.of(node("b"))));

    assertThat(round.replied(new WriteRound.Sealed(node("b"))))
        .containsExactly(
            new SendHint(node("b"), Set.of(node("b"))), new SendHint(node("x"), Set.of(node("c"))));
    round.replied(new HintStored(node("b"), Set.of(node("b"))));
    assertThat(round.count()).isEqualTo(2);
    round.replied(new HintStored(node("x"), Set.of(node("c"))));
    assertThat(round.isMet()).isTrue();
  }

  @Test
  void sendsAHintImmediatelyForAnUnreachableOwner() {
    WriteRound round = round("a", Set.copyOf(nodes("a", "b", "x")), nodes("x"), 3);
    assertThat(round.start())
        .containsExactly(new SendStore(node("b")), new SendHint(node("x"), Set.of(node("c"))));
    round.replied(new Stored(node("a"), true, false, 0));
    round.replied(new Stored(node("b"), true, false, 0));
    round.replied(new HintStored(node("x"), Set.of(node("c"))));
    assertThat(round.isMet()).isTrue();
    assertThat(round.isSettled()).isTrue();
  }

  @Test
  void coordinatorCountsOnceTowardsTheQuorumEvenIfItAlsoStoresHints() {
    WriteRound round = round("a", Set.copyOf(nodes("a")), List.of(), 2);
    assertThat(round.start())
        .containsExactly(
            new SendHint(node("a"), Set.of(node("b"))), new SendHint(node("a"), Set.of(node("c"))));
    round.replied(new Stored(node("a"), true, false, 0));
    round.replied(new HintStored(node("a"), Set.of(node("b"))));
    round.replied(new HintStored(node("a"), Set.of(node("c"))));
    assertThat(round.count()).isEqualTo(1);
    assertThat(round.cannotMeetQuorum()).isTrue();
    assertThat(round.isSettled()).isTrue();
  }

  @Test
  void sendsHintsForSlowOwnersIncludingTheCoordinator() {
    WriteRound round = round("a", Set.copyOf(OWNERS), nodes("x", "y"), 2);
    round.start();
    round.replied(new Stored(node("b"), true, false, 0));
    assertThat(round.slow())
        .containsExactly(
            new SendHint(node("x"), Set.of(node("a"))), new SendHint(node("y"), Set.of(node("c"))));
    round.replied(new HintStored(node("y"), Set.of(node("c"))));
    assertThat(round.isMet()).isTrue();
  }

  @Test
  void ownerWithoutFallbackNodesKeepsAHintOnlyAfterTheSecondTimeout() {
    WriteRound round = round("a", Set.copyOf(OWNERS), List.of(), 2);
    round.start();
    round.replied(new Stored(node("a"), true, false, 0));
    assertThat(round.slow()).isEmpty();
    round.replied(new Stored(node("b"), true, false, 0));
    assertThat(round.isOver()).isFalse();
    assertThat(round.replaceSilentHolders())
        .containsExactly(new SendHint(node("a"), Set.of(node("c"))));
  }

  /** A fallback node that crashed together with the owner still appears to be reachable. */
  @Test
  void hintIsResentToAnotherNodeWhenAFallbackNodeDoesNotRespond() {
    WriteRound round = round("a", Set.copyOf(OWNERS), nodes("x", "y"), 1);
    round.start();
    round.replied(new Stored(node("a"), true, false, 0));
    round.replied(new Stored(node("b"), true, false, 0));
    assertThat(round.slow()).containsExactly(new SendHint(node("x"), Set.of(node("c"))));
    assertThat(round.replaceSilentHolders())
        .containsExactly(new SendHint(node("y"), Set.of(node("c"))));
    assertThat(round.replaceSilentHolders())
        .containsExactly(new SendHint(node("a"), Set.of(node("c"))));
    assertThat(round.replaceSilentHolders()).isEmpty();
    assertThat(round.isSettled()).isFalse();
    round.replied(new HintStored(node("a"), Set.of(node("c"))));
    assertThat(round.isSettled()).isTrue();
  }

  @Test
  void fallbackNodesDoNotCountTowardsAStrictQuorum() {
    WriteRound round =
        new WriteRound(
            new Plan(
                node("a"), OWNERS, Set.copyOf(nodes("a", "x")), nodes("x"), 2, true, 0, Set.of()));
    round.start();
    round.replied(new Stored(node("a"), true, false, 0));
    round.replied(new HintStored(node("x"), Set.of(node("b"))));
    assertThat(round.count()).isEqualTo(1);
    round.slow();
    assertThat(round.cannotMeetQuorum()).isTrue();
  }

  private static WriteRound roundOfCaughtUp(int w, int caughtUp) {
    WriteRound round =
        new WriteRound(
            new Plan(
                node("a"), OWNERS, Set.copyOf(OWNERS), List.of(), w, true, caughtUp, Set.of()));
    round.start();
    return round;
  }

  @Test
  void staleReplicaDoesNotCompleteAQuorumThatRequiresUpToDateReplicas() {
    WriteRound round = roundOfCaughtUp(2, 2);
    round.replied(new Stored(node("a"), true, false, 0));
    assertThat(round.catchingUp()).isEmpty();
    round.replied(new Stored(node("b"), false, false, 0));
    assertThat(round.count()).isEqualTo(1);
    assertThat(round.catchingUp()).containsExactly(node("b"));
    assertThat(round.cannotMeetQuorum()).isFalse();
    round.replied(new Stored(node("c"), true, false, 0));
    assertThat(round.isMet()).isTrue();
    assertThat(round.count()).isEqualTo(3);
    assertThat(round.catchingUp()).isEmpty();
  }

  @Test
  void staleReplicaCountsTowardsTheQuorumOnceAnUpToDateMajorityHasAcknowledged() {
    WriteRound round = roundOfCaughtUp(3, 2);
    round.replied(new Stored(node("a"), true, false, 0));
    round.replied(new Stored(node("b"), true, false, 0));
    assertThat(round.isMet()).isFalse();
    round.replied(new Stored(node("c"), false, false, 0));
    assertThat(round.isMet()).isTrue();
  }

  @Test
  void cannotMeetTheQuorumWithTooFewCaughtUpOwners() {
    WriteRound round = roundOfCaughtUp(2, 2);
    OWNERS.forEach(owner -> round.replied(new Stored(owner, owner.equals(node("c")), false, 0)));
    assertThat(round.cannotMeetQuorum()).isTrue();
    assertThat(round.isSettled()).isTrue();
  }

  @Test
  void coordinatorMeetsTheWriteQuorumWithHintsWhenAllOwnersAreDown() {
    WriteRound round = round("x", Set.copyOf(nodes("x", "y", "z")), nodes("y", "z"), 2);
    assertThat(round.start()).containsExactly(new SendHint(node("y"), Set.of(node("a"))));
    round.replied(new HintStored(node("x"), Set.copyOf(OWNERS)));
    assertThat(round.isMet()).isFalse();
    round.replied(new HintStored(node("y"), Set.of(node("a"))));
    assertThat(round.isMet()).isTrue();
    assertThat(round.isSettled()).isTrue();
  }

  @Test
  void refusedHintIsSentOnlyToNodesThatHaveNotRefusedIt() {
    WriteRound round = round("a", Set.copyOf(nodes("a", "b", "x")), nodes("x"), 2);
    round.start();
    assertThat(round.replied(new HintNotStored(node("x"))))
        .containsExactly(new SendHint(node("a"), Set.of(node("c"))));
    assertThat(round.replied(new HintNotStored(node("a")))).isEmpty();
    round.replied(new Stored(node("a"), true, false, 0));
    round.replied(new Stored(node("b"), true, false, 0));
    assertThat(round.isMet()).isTrue();
    assertThat(round.isSettled()).isFalse();
  }

  @Test
  void hintStoredOnAnotherOwnerDoesNotCountTowardsTheWriteQuorum() {
    WriteRound round = round("a", Set.copyOf(nodes("a", "b")), List.of(), 2);
    round.start();
    round.replied(new Stored(node("b"), true, false, 0));
    round.replied(new HintStored(node("a"), Set.of(node("c"))));
    assertThat(round.isMet()).isFalse();
    round.replied(new Stored(node("a"), true, false, 0));
    assertThat(round.isMet()).isTrue();
  }

  @Test
  void writeStaysPendingUntilEveryUnreachableOwnerHasItsOwnHint() {
    WriteRound round = round("a", Set.copyOf(nodes("a")), List.of(), 1);
    round.start();
    round.replied(new Stored(node("a"), true, false, 0));
    round.replied(new HintStored(node("a"), Set.of(node("b"))));
    assertThat(round.isSettled()).isFalse();
  }

  /**
   * Fallback node x deletes its hint once b has the version, so counting both would leave only two
   * copies for w = 3.
   */
  @Test
  void ownerAndAHintForThatOwnerCountAsOneCopy() {
    WriteRound round = round("a", Set.copyOf(nodes("a", "b", "c", "x")), nodes("x"), 3);
    round.start();
    round.replied(new Stored(node("a"), true, false, 0));
    assertThat(round.slow())
        .containsExactly(
            new SendHint(node("x"), Set.of(node("b"))), new SendHint(node("a"), Set.of(node("c"))));
    round.replied(new HintStored(node("x"), Set.of(node("b"))));
    round.replied(new HintStored(node("a"), Set.of(node("c"))));
    assertThat(round.replied(new Stored(node("b"), true, false, 0)))
        .containsExactly(new SendHint(node("x"), Set.of(node("c"))));
    assertThat(round.count()).isEqualTo(2);
    assertThat(round.cannotMeetQuorum()).isFalse();
    round.replied(new HintStored(node("x"), Set.of(node("c"))));
    assertThat(round.isMet()).isTrue();
  }

  @Test
  void twoHintsForTheSameOwnerCountOnceTowardsTheQuorum() {
    WriteRound round = round("a", Set.copyOf(nodes("a", "c", "x", "y")), nodes("x", "y"), 3);
    round.start();
    round.replied(new Stored(node("a"), true, false, 0));
    assertThat(round.replaceSilentHolders())
        .containsExactly(
            new SendHint(node("y"), Set.of(node("b"))), new SendHint(node("a"), Set.of(node("c"))));
    round.replied(new HintStored(node("x"), Set.of(node("b"))));
    round.replied(new HintStored(node("y"), Set.of(node("b"))));
    assertThat(round.count()).isEqualTo(2);
  }

  /**
   * Feeds random replies and timeouts to a round. The round must count exactly the durable copies.
   * It must report that it is settled if and only if every owner has the version or a stored hint.
   */
  @ParameterizedTest
  @ValueSource(longs = {11, 12, 13, 14})
  void countsOnlyDurableCopiesUnderRandomFailures(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int run = 0; run < 500; run++) {
      Set<NodeId> reachable = new HashSet<>(Set.of(node("a")));
      List<NodeId> fallbacks = new ArrayList<>();
      nodes("b", "c").forEach(n -> addTo(reachable, n, random));
      nodes("x", "y").stream().filter(n -> random.nextBoolean()).forEach(fallbacks::add);
      boolean strict = random.nextInt(3) == 0;
      int w = 1 + random.nextInt(3);
      WriteRound round =
          new WriteRound(new Plan(node("a"), OWNERS, reachable, fallbacks, w, strict, 0, Set.of()));
      List<Send> open = new ArrayList<>(round.start());
      open.add(new SendStore(node("a")));
      Set<NodeId> replicas = new HashSet<>();
      Map<NodeId, Set<NodeId>> hints = new HashMap<>();
      for (int step = 0; step < 40 && !open.isEmpty(); step++) {
        Send send = open.remove(random.nextInt(open.size()));
        int fate = random.nextInt(4);
        if (fate == 0) {
          open.addAll(round.slow());
          open.add(send);
        } else if (send instanceof SendHint hint) {
          if (fate == 1) {
            open.addAll(round.replied(new HintNotStored(hint.to())));
          } else {
            hints.computeIfAbsent(hint.to(), k -> new HashSet<>()).addAll(hint.targets());
            open.addAll(round.replied(new HintStored(hint.to(), hint.targets())));
          }
        } else if (fate == 1) {
          open.addAll(round.replied(new NotStored(send.to())));
        } else {
          replicas.add(send.to());
          open.addAll(round.replied(new Stored(send.to(), true, false, 0)));
        }
        int copies =
            strict ? replicas.size() : copiesAfterDelivery(replicas, hints, nodes("x", "y"));
        assertThat(round.count()).as("seed %d run %d", seed, run).isEqualTo(copies);
        assertThat(round.isMet()).isEqualTo(copies >= w);
        Set<NodeId> safe = new HashSet<>(replicas);
        hints.values().forEach(safe::addAll);
        assertThat(round.isSettled()).isEqualTo(safe.containsAll(OWNERS));
      }
    }
  }

  /**
   * Returns the largest number of owners that can have the version after each of these holders has
   * delivered one hint.
   */
  private static int copiesAfterDelivery(
      Set<NodeId> replicas, Map<NodeId, Set<NodeId>> hints, List<NodeId> holders) {
    if (holders.isEmpty()) {
      return replicas.size();
    }
    List<NodeId> others = holders.subList(1, holders.size());
    int most = copiesAfterDelivery(replicas, hints, others);
    for (NodeId target : hints.getOrDefault(holders.get(0), Set.of())) {
      Set<NodeId> more = new HashSet<>(replicas);
      more.add(target);
      most = Math.max(most, copiesAfterDelivery(more, hints, others));
    }
    return most;
  }

  private static void addTo(Set<NodeId> reachable, NodeId node, SplittableRandom random) {
    if (random.nextBoolean()) {
      reachable.add(node);
    }
  }
}
