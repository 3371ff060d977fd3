package aitta.server.coordinator;

import static aitta.server.coordinator.FakeReplicas.KEY;
import static aitta.server.coordinator.FakeReplicas.etagOf;
import static aitta.server.coordinator.FakeReplicas.put;
import static aitta.server.coordinator.FakeReplicas.putIf;
import static aitta.server.coordinator.FakeReplicas.valuesOf;
import static aitta.server.coordinator.FakeReplicas.within;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ClientView;
import aitta.core.version.Dot;
import aitta.core.version.Precondition;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.coordinator.Caller.RequestTrace;
import aitta.server.peer.Envelope;
import aitta.server.peer.PeerMessage;
import aitta.server.replica.Writes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConditionalTest {
  private static final Precondition NOTHING_LIVE = Precondition.NothingLive.INSTANCE;
  private FakeReplicas cluster = new FakeReplicas(4, 3);

  @AfterEach
  void everyRequestEndsAtMostOnceAndLeavesNothing() {
    cluster.settle();
    assertThat(cluster.answers.get()).isLessThanOrEqualTo(cluster.asked.get());
    cluster.close();
  }

  private static Precondition matches(String etag) {
    return new Precondition.Matches(Set.of(etag));
  }

  @Test
  void aPreconditionIsCheckedAgainstTheLastWriteThroughAnyNode() {
    var first = (Outcome.WriteDone) cluster.node("d").ask(putIf("1", NOTHING_LIVE));
    assertThat(cluster.node("b").ask(putIf("x", NOTHING_LIVE)))
        .isInstanceOf(Outcome.PreconditionFailed.class);
    var second = (Outcome.WriteDone) cluster.node("c").ask(putIf("2", matches(etagOf(first))));
    var refused =
        (Outcome.PreconditionFailed) cluster.node("a").ask(putIf("y", matches(etagOf(first))));
    assertThat(ClientView.of(refused.current(), false, 0).currentEtag()).isEqualTo(etagOf(second));
    cluster.node("b").ask(put("plain"));
    assertThat(cluster.node("a").ask(putIf("z", matches(etagOf(second)))))
        .isInstanceOf(Outcome.PreconditionFailed.class);
    assertThat(cluster.readAt("d")).containsExactly("plain");
  }

  /** Owner b has missed a field, or a its delete; c could tell. */
  @Test
  void ownersThatDisagreeOnFieldsDecideWithoutOneThatStaysSilent() {
    Siblings field = Writes.set(1L << 40, 1, "f");
    cluster.node("a").replica.hasFields(Related.toFields(field.context(), field.versions().get(0)));
    NodeId silent = cluster.node("c").id;
    cluster.network.holdWhere((to, envelope) -> to.equals(silent));
    CompletableFuture<Outcome> write = cluster.node("d").submit(putIf("1", NOTHING_LIVE));
    cluster.passUntil(write::isDone);
    assertThat(cluster.get(write)).isInstanceOf(Outcome.PreconditionFailed.class);
  }

  /** Node d has lost sight of all owners for a moment, and was to ask again. */
  @Test
  void aWriteThatWasToldToGoOnIsNotAskedForAgain() {
    FakeReplicas.Node d = cluster.node("d");
    cluster.network.holdWhere((to, envelope) -> envelope.message() instanceof PeerMessage.Underway);
    CompletableFuture<Outcome> write = d.submit(putIf("1", NOTHING_LIVE));
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    d.unreachable.addAll(d.replicaSet.owners());
    cluster.pass(Duration.ofMillis(200));
    cluster.network.release();
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof PeerMessage.Forwarded);
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    d.unreachable.clear();
    cluster.pass(Duration.ofMillis(200));
    cluster.network.release();
    assertThat(cluster.get(write)).isInstanceOf(Outcome.WriteDone.class);
  }

  /** The leader asks whether to go on, gives the write back, and its question comes last. */
  @Test
  void aQuestionThatItsLeaderHasTakenBackIsNotWaitedFor() {
    FakeReplicas.Node d = cluster.node("d");
    AtomicReference<Envelope> question = new AtomicReference<>();
    cluster.network.holdWhere(
        (to, envelope) ->
            envelope.message() instanceof PeerMessage.Underway
                && question.compareAndSet(null, envelope));
    CompletableFuture<Outcome> write = d.submit(putIf("1", NOTHING_LIVE));
    cluster.passUntil(() -> question.get() != null);
    PeerMessage.Underway underway = (PeerMessage.Underway) question.get().message();
    cluster.network.lose();
    cluster.network.holdWhere((to, envelope) -> envelope.message() instanceof PeerMessage.LeaderIs);
    d.peers.tell(cluster.node("a").id, underway.unwanted()); // as an owner may say, too
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    cluster.network.lose();
    d.peers.tell(d.id, new PeerMessage.LeaderIs(underway.id(), List.of()));
    d.peers.received(question.get());
    assertThat(cluster.get(write)).isInstanceOf(Outcome.WriteDone.class);
  }

  @Test
  void aFieldIsNotWrittenWhileTheLeaderCannotSetItsTimeToLive() {
    cluster.node("a").sealed = true;
    Request.Write lease = Writes.lease(KEY.inMap("lock"), "mine", Long.MAX_VALUE >> 20);
    assertThat(cluster.node("d").ask(within(lease, Duration.ofSeconds(1))))
        .isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(cluster.node("b").replica.stored(lease.key()).isEmpty()).isTrue();
  }

  /** The first write to a range comes right after the election, which one owner may have missed. */
  @Test
  void anOwnerThatHasYetToHearOfTheLeaderGetsWhatIsDecided() {
    cluster.node("c").isUnaware = true;
    Request.Write toAll =
        FakeReplicas.write(
            "1",
            Request.Supersedes.AllKnown.INSTANCE,
            NOTHING_LIVE,
            ConsistencyLevel.ALL,
            true,
            false);
    assertThat(cluster.node("a").ask(toAll)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(valuesOf(cluster.node("c").replica.stored(KEY))).containsExactly("1");
    cluster.node("b").isUnaware = true;
    Outcome alone = cluster.node("a").ask(within(putIf("2", matches("x")), Duration.ofSeconds(1)));
    assertThat(alone).isInstanceOf(Outcome.QuorumNotMet.class);
  }

  /** Twenty writers race in each round; the precondition names the winner of the round before. */
  @Test
  void ofRacingWritersExactlyOneWinsEachRound() {
    Precondition condition = NOTHING_LIVE;
    for (int round = 0; round < 5; round++) {
      List<Outcome.WriteDone> winners = winners(race(round, condition));
      assertThat(winners).as("round " + round).hasSize(1);
      assertThat(cluster.readAt("b")).isEqualTo(valuesOf(winners.get(0).siblings()));
      condition = matches(etagOf(winners.get(0)));
      if (round % 2 == 1) {
        cluster.node("a").restart();
        cluster.elect(round == 1 ? "b" : "a");
      }
    }
  }

  private List<CompletableFuture<Outcome>> race(int round, Precondition condition) {
    List<CompletableFuture<Outcome>> racing = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      String through = String.valueOf((char) ('a' + i % 4));
      racing.add(cluster.node(through).submit(putIf(round + "." + i, condition)));
    }
    return racing;
  }

  private List<Outcome.WriteDone> winners(List<CompletableFuture<Outcome>> racing) {
    return racing.stream()
        .map(cluster::get)
        .filter(Outcome.WriteDone.class::isInstance)
        .map(Outcome.WriteDone.class::cast)
        .toList();
  }

  /** Messages are lost, reordered and delayed, and the first owner restarts in between. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void atMostOneWinsWhateverIsLost(long seed) {
    cluster.close();
    cluster = new FakeReplicas(4, 3, seed, 1000);
    Precondition condition = NOTHING_LIVE;
    for (int round = 0; round < 3; round++) {
      cluster.network.disturb(0.1, 3000);
      List<CompletableFuture<Outcome>> racing = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        String through = String.valueOf((char) ('b' + i % 3)); // all through the network
        var write = within(putIf(round + "." + i, condition), Duration.ofMillis(400));
        racing.add(cluster.node(through).submit(write));
      }
      if ((seed + round) % 2 == 0) {
        cluster.passUntil(() -> racing.stream().anyMatch(CompletableFuture::isDone));
        cluster.node("a").restart();
        cluster.elect("a");
      }
      List<Outcome.WriteDone> winners = winners(racing);
      assertThat(winners).as("seed " + seed + ", round " + round).hasSizeLessThanOrEqualTo(1);
      cluster.network.disturb(0, 0);
      cluster.settle();
      condition = assertThatTheWinnerStands(winners);
    }
  }

  /**
   * Checks that the winner stands, even over a half-failed earlier write; a later one would need
   * its tag.
   */
  private Precondition assertThatTheWinnerStands(List<Outcome.WriteDone> winners) {
    var probe =
        (Outcome.PreconditionFailed)
            cluster.node("a").ask(putIf("probe", matches("no such version")));
    ClientView now = ClientView.of(probe.current(), false, 0);
    if (!winners.isEmpty()) {
      assertThat(now.currentEtag()).isEqualTo(etagOf(winners.get(0)));
    }
    return now.currentEtag() == null ? NOTHING_LIVE : matches(now.currentEtag());
  }

  @Test
  void aHalfFailedWriteNeverTakesEffectOverALaterWinner() {
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope));
    var lost = cluster.node("a").submit(within(putIf("lost", NOTHING_LIVE), Duration.ofSeconds(5)));
    cluster.passUntil(() -> cluster.network.heldCount() >= 2);
    cluster.network.silence(new NodeId("a"));
    cluster.skip(Duration.ofSeconds(6));
    assertThat(cluster.get(lost)).isInstanceOf(Outcome.QuorumNotMet.class);
    cluster.node("a").replica.restart();
    cluster.node("a").restart();
    cluster.elect("b");
    cluster.network.wake(new NodeId("a"));
    var held = cluster.network.heldCount();
    assertThat(held).isGreaterThanOrEqualTo(2);
    cluster.network.holdWhere((to, envelope) -> false); // messages held already stay held
    Outcome won = cluster.node("b").ask(putIf("won", matches("lost-to-nobody")));
    assertThat(won).isInstanceOf(Outcome.PreconditionFailed.class);
    Precondition now = new Precondition.MatchesNone(Set.of("other"));
    assertThat(cluster.node("b").ask(putIf("won", now))).isInstanceOf(Outcome.WriteDone.class);
    cluster.network.release();
    cluster.settle();
    assertThat(cluster.readAt("c")).containsExactly("won");
  }

  @Test
  void conditionalWritesNeedAQuorum() {
    cluster.takeAway("b");
    cluster.takeAway("c");
    assertThat(cluster.node("a").ask(within(putIf("v", NOTHING_LIVE), Duration.ofMillis(300))))
        .isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(cluster.node("a").replica.stored(KEY).isEmpty()).isTrue();
  }

  @Test
  void anyMajorityOfOwnersIsEnough() {
    var last = (Outcome.WriteDone) cluster.node("d").ask(putIf("0", NOTHING_LIVE));
    for (String away : List.of("a", "b", "c", "a")) {
      cluster.takeAway(away);
      cluster.elect(away.equals("a") ? "b" : "a");
      for (String through : List.of("a", "b", "c", "d")) {
        if (!through.equals(away)) {
          assertThat(cluster.node(through).ask(putIf("x", NOTHING_LIVE)))
              .isInstanceOf(Outcome.PreconditionFailed.class);
          String value = "through " + through + " without " + away;
          last = (Outcome.WriteDone) cluster.node(through).ask(putIf(value, matches(etagOf(last))));
        }
      }
      cluster.bringBack(away);
    }
    assertThat(cluster.readAt("a")).containsExactly("through d without a");
  }

  /** It has the write before it dies, but was not told to go on. */
  @Test
  void aWriteThatASilentLeaderHadNotBegunGoesToTheNextOne() {
    var last = (Outcome.WriteDone) cluster.node("d").ask(putIf("0", NOTHING_LIVE));
    cluster.network.holdWhere((to, envelope) -> isAskingBack(envelope));
    var write = within(putIf("handed on", matches(etagOf(last))), Duration.ofSeconds(2));
    var outcome = cluster.node("d").submit(write);
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    cluster.network.lose();
    cluster.takeAway("a");
    cluster.elect("b");
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.WriteDone.class);
  }

  /** Else a node that is slow loses each write half way, and gets it again. */
  @ParameterizedTest
  @CsvSource({"2, 10", "20, 20"})
  void aLeaderThatAnswersOtherRequestsIsWaitedForLonger(int timeoutSeconds, int tenthsWaited) {
    FakeReplicas.Node d = cluster.node("d");
    var last = (Outcome.WriteDone) d.ask(putIf("0", NOTHING_LIVE));
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof PeerMessage.AskLeader);
    var write = putIf("slow", matches(etagOf(last)));
    var outcome = d.submit(within(write, Duration.ofSeconds(timeoutSeconds)));
    for (int tenths = 1; tenths <= tenthsWaited + 3; tenths++) {
      d.shared.health().answeredAsLeader(cluster.node("a").id, d.clock.nanos());
      cluster.pass(Duration.ofMillis(100));
      if (tenths == tenthsWaited - 2) {
        assertThat(cluster.network.heldCount()).as("questions").isOne();
      }
    }
    assertThat(cluster.network.heldCount()).as("questions, as one may be lost").isEqualTo(2);
    cluster.network.release();
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.WriteDone.class);
  }

  @Test
  void aLeaderThatIsNoOwnerAnyMoreIsNotAsked() {
    FakeReplicas.Node b = cluster.node("b");
    NodeId former = cluster.node("d").id;
    b.shared.leaders().learn(b.shared.routes().of(KEY).range(), former);
    cluster.network.holdWhere((to, envelope) -> to.equals(former));
    assertThat(b.ask(putIf("v", NOTHING_LIVE))).isInstanceOf(Outcome.WriteDone.class);
    assertThat(cluster.network.heldCount()).isZero();
  }

  private static boolean isAskingBack(Envelope envelope) {
    return envelope.message() instanceof PeerMessage.Underway underway && underway.back() != 0;
  }

  /** It asks back just when it is given up: the next one is asked before that is handled. */
  @Test
  void aLeaderThatWasGivenUpIsNotToldToGoOn() {
    FakeReplicas.Node node = cluster.node("d");
    Deque<Coordinator.Event> events = new ConcurrentLinkedDeque<>();
    Request write = putIf("v", NOTHING_LIVE);
    RunningRequest running =
        new RunningRequest(
            Caller.THIS_NODE,
            node.clock.nanos() + write.timeout().toNanos(),
            outcome -> {},
            (request, event) -> events.add(event));
    running.become(LeaderCoordinator.create(node.shared, write, running));
    cluster.passUntil(() -> !events.isEmpty());
    node.unreachable.add(new NodeId("a"));
    running.on(Coordinator.Wake.INSTANCE);
    cluster.network.holdWhere((to, envelope) -> envelope.message() instanceof PeerMessage.GoOn);
    running.on(events.remove());
    assertThat(cluster.network.heldCount()).isZero();
    running.end();
  }

  /** Conditional writes of one key take turns. */
  @Test
  void aWriteWhoseClientHasGoneHoldsUpNoOther() {
    Caller impatient = new Caller(RequestTrace.NONE, () -> false);
    var gone = cluster.node("d").submit(putIf("gone", NOTHING_LIVE), impatient);
    assertThat(cluster.get(gone)).isInstanceOf(Outcome.NotReady.class);
    var next = within(putIf("next", NOTHING_LIVE), Duration.ofMillis(50));
    assertThat(cluster.node("a").ask(next)).isInstanceOf(Outcome.WriteDone.class);
  }

  @Test
  void aLeaderThatHasAskedBackWaitsUntilTheDeadline() {
    cluster.network.holdWhere((to, envelope) -> envelope.message() instanceof PeerMessage.GoOn);
    var outcome = cluster.node("d").submit(within(putIf("v", NOTHING_LIVE), Duration.ofSeconds(2)));
    cluster.pass(Duration.ofMillis(1500));
    cluster.network.release();
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.WriteDone.class);
  }

  @Test
  void aWriteThatALeaderHasBegunIsNeverGivenToAnother() {
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope));
    var outcome =
        cluster.node("d").submit(within(putIf("half", NOTHING_LIVE), Duration.ofSeconds(2)));
    cluster.passUntil(() -> cluster.network.heldCount() >= 2);
    cluster.takeAway("a");
    cluster.elect("b");
    cluster.network.lose();
    var unknown = (Outcome.QuorumNotMet) cluster.get(outcome);
    assertThat(unknown.detail()).contains("it may have been done");
    assertThat(cluster.node("b").replica.stored(KEY).isEmpty()).isTrue();
  }

  /** Its coordinator may die now, and the next one would not see it. */
  @Test
  void aStrictReadShowsAConditionalWriteOnlyOnceAQuorumHasIt() {
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope));
    cluster.node("a").ask(within(putIf("half", NOTHING_LIVE), Duration.ofMillis(300)));
    assertThat(cluster.node("a").replica.stored(KEY).isEmpty()).isFalse();
    var read =
        new Request.Read(KEY, ConsistencyLevel.ALL, true, Duration.ofMillis(300)); // a among them
    assertThat(cluster.node("a").ask(read)).isInstanceOf(Outcome.QuorumNotMet.class);
    cluster.network.lose();
    var done = (Outcome.ReadDone) cluster.node("a").ask(read);
    assertThat(valuesOf(done.siblings())).containsExactly("half");
    cluster.takeAway("a");
    cluster.elect("b");
    assertThat(cluster.node("b").ask(putIf("other", NOTHING_LIVE)))
        .isInstanceOf(Outcome.PreconditionFailed.class);
  }

  /** The owners tell of the field only when the leader asks them. */
  @Test
  void aReadThatTheLeaderDecidesTellsOfFieldsAsAnyOtherDoes() {
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope));
    cluster.node("a").ask(within(putIf("half", NOTHING_LIVE), Duration.ofMillis(300)));
    cluster.network.lose();
    long later = cluster.node("a").replica.stored(KEY).highestTimestamp() + 1;
    Version field = Writes.set(Dot.FIRST_RANDOM, 1, "field").versions().get(0).writtenAt(later);
    Related fields = Related.toFields(Siblings.of(field).context(), field);
    cluster.nodes.values().forEach(node -> node.replica.hasFields(fields));
    var done =
        (Outcome.ReadDone) cluster.node("a").ask(FakeReplicas.read(ConsistencyLevel.ALL, true));
    assertThat(done.hasFields()).isTrue();
    assertThat(done.siblings().related()).isEqualTo(Related.NOTHING);
  }

  @Test
  void aQueuedWriteIsAnsweredByItsTimeout() {
    cluster.network.silence(new NodeId("b"));
    cluster.network.silence(new NodeId("c"));
    var first = cluster.node("a").submit(within(putIf("1", NOTHING_LIVE), Duration.ofMinutes(1)));
    var second = cluster.node("a").submit(within(putIf("2", NOTHING_LIVE), Duration.ofMillis(50)));
    assertThat(cluster.get(second)).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(first).isNotDone();
  }

  @Test
  void aLaterLeaderReplacesWhatEarlierOnesWrote() {
    var last = (Outcome.WriteDone) cluster.node("b").ask(putIf("0", NOTHING_LIVE));
    for (String leader : List.of("b", "c", "a")) {
      cluster.elect(leader);
      var next = (Outcome.WriteDone) cluster.node("c").ask(putIf(leader, matches(etagOf(last))));
      assertThat(next.dot()).as("by " + leader).isGreaterThan(last.dot());
      assertThat(cluster.readAt("b")).containsExactly(leader);
      last = next;
    }
  }

  /** Its questions come when the others serve the next one. */
  @Test
  void anEarlierLeaderLeavesTheWriteToTheNextOne() {
    cluster.network.holdWhere((to, envelope) -> envelope.message() instanceof PeerMessage.OfLeader);
    var outcome = cluster.node("d").submit(putIf("v", NOTHING_LIVE));
    cluster.passUntil(() -> cluster.network.heldCount() == 2);
    cluster.elect("b");
    cluster.network.release();
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(cluster.readAt("c")).containsExactly("v");
  }

  @Test
  void aLeaderThatIsCatchingUpIsGoodEnough() {
    cluster.node("a").ask(putIf("v", NOTHING_LIVE));
    cluster.settle();
    cluster.node("a").replica.wipe();
    for (String through : List.of("a", "b", "d")) {
      assertThat(cluster.node(through).ask(putIf("x", NOTHING_LIVE)))
          .isInstanceOf(Outcome.PreconditionFailed.class);
      assertThat(cluster.node(through).ask(putIf("w", Precondition.SomethingLive.INSTANCE)))
          .isInstanceOf(Outcome.WriteDone.class);
    }
  }

  @Test
  void anotherOwnerThatIsCatchingUpDoesNotCountAndIsNamed() {
    cluster.node("a").ask(putIf("v", NOTHING_LIVE));
    cluster.node("b").replica.wipe();
    assertThat(cluster.node("d").ask(putIf("x", NOTHING_LIVE)))
        .isInstanceOf(Outcome.PreconditionFailed.class);
    assertThat(cluster.node("d").ask(putIf("w", Precondition.SomethingLive.INSTANCE)))
        .isInstanceOf(Outcome.WriteDone.class);
    cluster.node("c").replica.wipe();
    var missed = (Outcome.QuorumNotMet) cluster.node("d").ask(putIf("x", NOTHING_LIVE));
    assertThat(missed.received()).isEqualTo(1);
    assertThat(missed.detail()).contains("2 more answered").contains("nothing was done");
  }

  /** Only the leader has the plain write that fails the condition, and loses the lead. */
  @Test
  void aFailedConditionWhoseReasonCannotBeSpreadGoesToTheNextLeader() {
    storeAtLeader(Writes.set(1L << 40, 1, "plain"));
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope));
    var outcome = cluster.node("d").submit(putIf("v", matches("other")));
    cluster.passUntil(() -> outcome.isDone() || cluster.network.heldCount() == 2);
    cluster.elect("b");
    cluster.network.release();
    cluster.passUntil(outcome::isDone);
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.PreconditionFailed.class);
  }

  private void storeAtLeader(Siblings siblings) {
    CompletableFuture<PeerMessage.Reply> stored = new CompletableFuture<>();
    FakeReplicas.Node a = cluster.node("a");
    a.replica.answer(
        new PeerMessage.Store(1, KEY, siblings),
        a.clock.nanos() + 1_000_000_000L,
        stored::complete);
    cluster.passUntil(stored::isDone);
  }
}
