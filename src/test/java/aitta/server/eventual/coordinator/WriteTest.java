package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.KEY;
import static aitta.server.eventual.coordinator.FakeReplicas.addSibling;
import static aitta.server.eventual.coordinator.FakeReplicas.after;
import static aitta.server.eventual.coordinator.FakeReplicas.latest;
import static aitta.server.eventual.coordinator.FakeReplicas.put;
import static aitta.server.eventual.coordinator.FakeReplicas.putAt;
import static aitta.server.eventual.coordinator.FakeReplicas.strictLatest;
import static aitta.server.eventual.coordinator.FakeReplicas.valuesOf;
import static aitta.server.eventual.coordinator.FakeReplicas.within;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.request.RequestTrace;
import aitta.server.store.RequestScope;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  private static final Duration FALLBACK_AFTER = Duration.ofSeconds(1);

  private FakeReplicas cluster = new FakeReplicas(5, 3, 1, 1000, FALLBACK_AFTER);

  @AfterEach
  void assertOneOutcomePerRequestAndNoLeaks() {
    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
    cluster.close();
  }

  private Outcome.WriteDone done(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.WriteDone.class);
    return (Outcome.WriteDone) outcome;
  }

  @Test
  void writeIsDurableOnAWriteQuorumBeforeItIsAcknowledged() {
    for (ConsistencyLevel w :
        List.of(ConsistencyLevel.ONE, ConsistencyLevel.QUORUM, ConsistencyLevel.ALL)) {
      Outcome.WriteDone written = done(cluster.node("b").ask(putAt(w.toString(), w, true)));
      assertThat(written.answered()).isBetween(w.of(3), 3);
      assertThat(written.n()).isEqualTo(3);
      assertThat(cluster.owners.stream().filter(o -> holds(o, w.toString())).count())
          .isGreaterThanOrEqualTo(w.of(3));
    }
  }

  private boolean holds(NodeId owner, String value) {
    return valuesOf(cluster.nodes.get(owner).replica.stored(KEY)).contains(value);
  }

  @Test
  void everyOwnerEventuallyStoresTheWrite() {
    done(cluster.node("a").ask(putAt("v", ConsistencyLevel.ONE, false)));
    cluster.passUntil(() -> cluster.owners.stream().allMatch(owner -> holds(owner, "v")));
  }

  @Test
  void sequentialOverwritesThroughDifferentNodesLeaveNoSiblings() {
    for (int i = 0; i < 30; i++) {
      String through = String.valueOf((char) ('a' + i % 5));
      done(cluster.node(through).ask(put("v" + i)));
      assertThat(cluster.readAt(String.valueOf((char) ('a' + (i + 2) % 5))))
          .containsExactly("v" + i);
    }
  }

  /**
   * A late write is dangerous because the client may have retried it through another node, and
   * written newer values since.
   */
  @ParameterizedTest
  @ValueSource(strings = {"a", "d"}) // Node a is an owner, and d is not.
  void writeIsNotAppliedAfterItsDeadline(String node) {
    done(cluster.node("b").ask(put("newer")));
    RequestScope expired =
        RequestScope.NONE.since(cluster.node(node).clock.nanos() - FakeReplicas.TIMEOUT.toNanos());
    for (Request.Write late : List.of(put("late"), latest("late"))) {
      assertThat(cluster.get(cluster.node(node).submit(late, expired)))
          .isInstanceOf(Outcome.QuorumNotMet.class);
    }
    assertThat(cluster.readAt("c")).containsExactly("newer");
  }

  /**
   * Only the clock of the forwarding node advances, as when the owner's whole VM is paused. The
   * owner therefore cannot tell that the write has expired.
   */
  @Test
  void forwardedWriteIsNotApprovedAfterItsDeadline() {
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof EventualMessage.Forward);
    FakeReplicas.Node d = cluster.node("d");
    CompletableFuture<Outcome> outcome = d.submit(put("late"));
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    done(cluster.node("b").ask(put("newer")));
    cluster.network.release();
    AtomicBoolean isApproved = new AtomicBoolean();
    cluster.network.holdWhere((to, envelope) -> {
      if (envelope.message() instanceof PeerMessage.InProgress) {
        d.aheadNanos.set(FakeReplicas.TIMEOUT.toNanos());
      }
      isApproved.compareAndSet(false, envelope.message() instanceof PeerMessage.Proceed);
      return false;
    });
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(isApproved).isFalse();
    assertThat(cluster.readAt("c")).containsExactly("newer");
  }

  /**
   * Holds back the approvals of forwarded writes, and returns a reference to the first owner whose
   * approval is held.
   */
  private AtomicReference<NodeId> holdConfirmations() {
    AtomicReference<NodeId> working = new AtomicReference<>();
    cluster.network.holdWhere((to, envelope) -> {
      boolean isApproval = envelope.message() instanceof PeerMessage.Proceed;
      working.compareAndSet(null, isApproval ? to : null);
      return isApproval;
    });
    return working;
  }

  @Test
  void delayedForwardedWriteBecomesASiblingInsteadOfOverwritingANewerWrite() {
    AtomicReference<NodeId> working = holdConfirmations();
    CompletableFuture<Outcome> late = cluster.node("d").submit(put("late"));
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    cluster.node("d").aheadNanos.set(FakeReplicas.TIMEOUT.toNanos());
    done(cluster.node(working.get().equals(B) ? "a" : "b").ask(put("newer")));
    cluster.network.release();
    cluster.get(late);
    cluster.settle();
    assertThat(cluster.readAt("c")).containsExactly("late", "newer");
  }

  @Test
  void writeRetriedOnASecondOwnerLeavesOneVersion() {
    Outcome.WriteDone before = done(cluster.node("a").ask(put("before")));
    for (Request.Write write : List.of(put("v"), after("w", before.seen()), addSibling("x"))) {
      AtomicReference<NodeId> working = new AtomicReference<>();
      cluster.network.holdWhere((to, envelope) -> {
        boolean isApproval = envelope.message() instanceof PeerMessage.Proceed;
        working.compareAndSet(null, isApproval ? to : null);
        return envelope.from().equals(working.get());
      });
      done(cluster.node("d").ask(write));
      assertThat(cluster.network.heldCount()).isPositive();
      cluster.network.release();
      cluster.settle();
    }
    assertThat(cluster.readAt("c")).containsExactly("v", "w", "x");
    assertThat(cluster.node("c").replica.stored(KEY).versions()).hasSize(3);
  }

  /**
   * The causal context of each new version must reflect the versions stored before it. Otherwise,
   * storing the new version would drop them.
   */
  @Test
  void concurrentForwardedWritesWithCausalContextsAreAllKept() {
    cluster.network.disturb(0, 5000);
    List<CompletableFuture<Outcome>> all =
        IntStream.range(0, 40)
            .mapToObj(i -> cluster.node("d").submit(addSibling("v" + i)))
            .toList();
    all.forEach(one -> done(cluster.get(one)));
    assertThat(cluster.readAt("c")).hasSize(40);
  }

  /** By the time the approval arrives, the forwarding node has moved on to another owner. */
  @Test
  void ownerDiscardsAForwardedWriteIfTheForwardingNodeConfirmsItTooLate() {
    for (Request.Write late : List.of(put("late"), addSibling("late"))) {
      AtomicReference<NodeId> working = holdConfirmations();
      done(cluster.node("a").ask(put("before")));
      CompletableFuture<Outcome> outcome = cluster.node("d").submit(late);
      cluster.passUntil(() -> cluster.network.heldCount() == 1);
      done(cluster.node(working.get().equals(B) ? "a" : "b").ask(put("newer")));
      cluster.skip(Duration.ofMinutes(1));
      cluster.network.release();
      cluster.get(outcome);
      assertThat(cluster.readAt("c")).containsExactly("newer");
    }
  }

  @Test
  void concurrentForwardedOverwritesLeaveAtMostOneSiblingPerOwner() {
    cluster.network.disturb(0, 5000);
    List<CompletableFuture<Outcome>> all =
        IntStream.range(0, 40).mapToObj(i -> cluster.node("d").submit(put("v" + i))).toList();
    all.forEach(one -> done(cluster.get(one)));
    assertThat(cluster.readAt("c")).hasSizeLessThanOrEqualTo(cluster.owners.size());
  }

  @Test
  void concurrentWritesWithTheSameContextAreBothKept() {
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope));
    CompletableFuture<Outcome> one = cluster.node("a").submit(addSibling("one"));
    CompletableFuture<Outcome> two = cluster.node("b").submit(addSibling("two"));
    cluster.passUntil(() -> cluster.network.heldCount() == 4);
    cluster.network.release();
    done(cluster.get(one));
    done(cluster.get(two));
    assertThat(cluster.readAt("c")).containsExactly("one", "two");
  }

  /**
   * Owner a assigns the first version without knowing the earlier write, and then a second version
   * with the context of the other owners.
   */
  @Test
  void overwriteSupersedesAWriteThatItsCoordinatorMissed() {
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope) && to.equals(A));
    done(cluster.node("b").ask(put("missed")));
    assertThat(holds(A, "missed")).isFalse();
    done(cluster.node("a").ask(put("newer")));
    assertThat(cluster.readAt("c")).containsExactly("newer");
    cluster.network.release();
    cluster.settle();
    assertThat(cluster.readAt("a")).containsExactly("newer");
  }

  /**
   * A second version could supersede writes that were made after the deadline, so none is assigned.
   */
  @Test
  void overwriteKeepsVersionsUnknownToItsCoordinatorAfterItsDeadline() {
    cluster.network.holdWhere((to, envelope) ->
        to.equals(A)
            && (FakeNetwork.isStore(envelope)
                || envelope.message() instanceof EventualMessage.ContextReply));
    done(cluster.node("b").ask(put("missed")));
    CompletableFuture<Outcome> outcome = cluster.node("a").submit(put("late"));
    cluster.passUntil(() -> cluster.network.heldCount() > 1);
    cluster.skip(FakeReplicas.TIMEOUT);
    cluster.network.release();
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(cluster.readAt("c")).containsExactly("late", "missed");
  }

  @Test
  void writeSupersedesOnlyTheVersionsInItsCausalContext() {
    Outcome.WriteDone first = done(cluster.node("a").ask(put("first")));
    Outcome.WriteDone second = done(cluster.node("b").ask(addSibling("second")));
    assertThat(cluster.readAt("c")).containsExactly("first", "second");
    done(cluster.node("d").ask(after("third", first.seen())));
    assertThat(cluster.readAt("a")).containsExactly("second", "third");
    done(cluster.node("c").ask(after(null, second.seen())));
    assertThat(cluster.readAt("b")).containsExactly("third");
  }

  @Test
  void lastWriteWinsEvenIfAnEarlierWriteHasAFutureTimestamp() {
    cluster.node("b").wallOffsetMillis.set(3_600_000);
    cluster.network.silence(A); // This keeps node a from learning the future timestamp.
    done(cluster.node("b").ask(latest("from the future")));
    cluster.network.wake(A);
    Outcome.WriteDone written = done(cluster.node("a").ask(latest("now")));
    assertThat(valuesOf(written.siblings())).containsExactly("now");
    assertThat(cluster.readAt("c")).containsExactly("now");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "d"}) // Node a is the stale owner, and d forwards the delete to a.
  void deleteInALastWriteWinsBucketRemovesAValueWithAFutureTimestamp(String through) {
    cluster.node("b").wallOffsetMillis.set(3_600_000);
    cluster.network.silence(A);
    Outcome.WriteDone value = done(cluster.node("b").ask(latest("from the future")));
    cluster.settle();
    cluster.network.wake(A);
    cluster.node("d").unreachable.addAll(List.of(B, C)); // This makes d forward the delete to a.
    Outcome.WriteDone deleted = done(cluster.node(through).ask(latest(null)));
    assertThat(deleted.siblings().highestTimestamp())
        .isGreaterThan(value.siblings().highestTimestamp());
    cluster.owners.forEach(owner -> assertThat(cluster.readAt(owner.value())).isEmpty());
  }

  @Test
  void deleteAtConsistencyLevelOneSupersedesAValueWithAFutureTimestamp() {
    cluster.node("b").wallOffsetMillis.set(3_600_000);
    cluster.network.silence(A);
    Outcome.WriteDone value = done(cluster.node("b").ask(latest("from the future")));
    cluster.settle();
    cluster.network.wake(A);
    Request.Write delete =
        FakeReplicas.write(
            null, Request.Supersedes.AllKnown.INSTANCE, ConsistencyLevel.ONE, false, true);
    Outcome.WriteDone deleted = done(cluster.node("a").ask(delete));
    assertThat(deleted.siblings().context().covers(value.dot())).isTrue();
  }

  /**
   * Writes a version with a future timestamp that only owner c keeps. Owner b loses its data, and
   * owner a never receives the version.
   */
  private void leaveTheNewestToOneOwner() {
    cluster.node("c").wallOffsetMillis.set(3_600_000);
    cluster.network.silence(A);
    done(cluster.node("c").ask(strictLatest("from the future")));
    cluster.settle();
    cluster.network.wake(A);
    cluster.node("b").replica.wipe();
  }

  @Test
  void strictQuorumInALastWriteWinsBucketExcludesOwnersThatAreCatchingUp() {
    leaveTheNewestToOneOwner();
    cluster.network.holdWhere((to, envelope) -> isStored(C, envelope));
    CompletableFuture<Outcome> outcome = cluster.node("a").submit(strictLatest("now"));
    cluster.passUntil(() -> holds(B, "now") && cluster.network.heldCount() > 0);
    cluster.pass(Duration.ofMillis(200));
    assertThat(outcome).isNotDone();
    cluster.network.release();
    assertThat(valuesOf(done(cluster.get(outcome)).siblings())).containsExactly("now");
    assertThat(cluster.readAt("c")).containsExactly("now");
  }

  private static boolean isStored(NodeId by, Envelope envelope) {
    return envelope.from().equals(by) && envelope.message() instanceof EventualMessage.Stored;
  }

  /** A sloppy write counts owners that are catching up, and never waits for them to catch up. */
  @Test
  void sloppyQuorumInALastWriteWinsBucketIncludesOwnersThatAreCatchingUp() {
    leaveTheNewestToOneOwner();
    cluster.network.holdWhere((to, envelope) -> isStored(C, envelope));
    assertThat(done(cluster.node("a").ask(latest("now"))).answered()).isEqualTo(2);
    cluster.network.release();
  }

  @Test
  void strictQuorumWriteToALastWriteWinsBucketWaitsUntilOwnersHaveCaughtUp() {
    cluster.takeAway("c");
    cluster.node("b").replica.wipe();
    CompletableFuture<Outcome> outcome =
        cluster.node("a").submit(within(strictLatest("v"), Duration.ofSeconds(20)));
    cluster.passUntil(() -> holds(B, "v"));
    cluster.pass(Duration.ofMillis(200));
    assertThat(outcome).isNotDone();
    cluster.node("b").replica.setCaughtUp(true);
    cluster.skip(Duration.ofSeconds(1));
    assertThat(done(cluster.get(outcome)).answered()).isEqualTo(2);
  }

  /**
   * The coordinator keeps resending the write to owners that are catching up. The error must name
   * them even if the last resend is still unanswered at the deadline.
   */
  @Test
  void quorumErrorInALastWriteWinsBucketListsTheOwnersThatAreCatchingUp() {
    // With this long fallback delay, the write is resent only after half of its timeout.
    Duration rarely = Duration.ofMinutes(1);
    cluster.close();
    cluster = new FakeReplicas(5, 3, 1, 1000, rarely);
    cluster.takeAway("c");
    // The coordinator's own replica also counts only once it has caught up.
    cluster.node("a").replica.wipe();
    RequestTrace trace = RequestTrace.begin();
    CompletableFuture<Outcome> outcome =
        cluster.node("a").submit(strictLatest("v"), new RequestScope(trace, null));
    cluster.passUntil(() -> has(trace, "answer of b") && has(trace, "on disk of a"));
    cluster.skip(FakeReplicas.TIMEOUT.dividedBy(2));
    cluster.passUntil(() -> has(trace, "answer of a")); // Wait until the version has been resent.
    cluster.skip(FakeReplicas.TIMEOUT);
    assertThat(cluster.get(outcome))
        .isInstanceOfSatisfying(
            Outcome.QuorumNotMet.class,
            missed -> {
              assertThat(missed.received()).isEqualTo(1);
              assertThat(missed.detail()).contains("until they have caught up: [a]");
            });
  }

  private static boolean has(RequestTrace trace, String step) {
    return trace.toString().contains(step);
  }

  @Test
  void nonOwnerForwardsWritesToAnOwner() {
    Outcome.WriteDone written = done(cluster.node("e").ask(putAt("v", ConsistencyLevel.ALL, true)));
    assertThat(written.answered()).isEqualTo(3);
    assertThat(cluster.node("e").hints.heldFor(A, KEY).isEmpty()).isTrue();
  }

  @Test
  void forwardingSkipsUnresponsiveAndRefusingOwners() {
    cluster.network.silence(A);
    cluster.node("b").replica.refuse(Reason.STARTING);
    done(cluster.node("e").ask(put("v")));
    assertThat(holds(C, "v")).isTrue();
  }

  /** The refusal of the first owner arrives late and twice, while the second owner writes. */
  @Test
  void aDuplicatedRefusalDoesNotRestartAForwardedWrite() {
    FakeReplicas.Node d = cluster.node("d");
    AtomicReference<Envelope> refusal = new AtomicReference<>();
    cluster.node("b").sealed = true;
    cluster.network.holdWhere((to, envelope) ->
        envelope.message() instanceof PeerMessage.Refused
            ? refusal.compareAndSet(null, envelope)
            : envelope.message() instanceof PeerMessage.Forwarded);
    CompletableFuture<Outcome> outcome = d.submit(addSibling("v"));
    cluster.passUntil(() -> refusal.get() != null);
    cluster.node("b").sealed = false;
    cluster.passUntil(() -> cluster.network.heldCount() == 2);
    d.peers.received(refusal.get());
    d.peers.received(refusal.get());
    cluster.pass(Duration.ofMillis(100));
    cluster.network.release();
    done(cluster.get(outcome));
    assertThat(d.shared.statistics().forwards().sum()).isEqualTo(2);
  }

  @Test
  void anOwnerThatGetsAForwardedWriteLateDoesNotStoreASecondVersion() {
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof EventualMessage.Forward);
    CompletableFuture<Outcome> outcome = cluster.node("d").submit(addSibling("v"));
    cluster.passUntil(() -> cluster.network.heldCount() == 2);
    cluster.network.release();
    done(cluster.get(outcome));
    cluster.settle();
    assertThat(cluster.node("a").replica.stored(KEY).versions()).hasSize(1);
  }

  /**
   * The first owner refuses the write because the key has too many siblings. Another write merges
   * the siblings before the second owner is tried.
   */
  @Test
  void writeIsNotReportedAsRefusedIfASecondOwnerMayHaveAppliedIt() {
    for (int i = 0; i < FakeReplica.MAX_SIBLINGS; i++) {
      done(cluster.node("c").ask(addSibling("v" + i)));
    }
    AtomicBoolean isApproved = new AtomicBoolean();
    cluster.network.holdWhere((to, envelope) -> {
      if (envelope.message() instanceof PeerMessage.Proceed) {
        cluster.network.silence(to);
        isApproved.set(true);
      }
      return envelope.message() instanceof PeerMessage.Forwarded;
    });
    CompletableFuture<Outcome> outcome = cluster.node("d").submit(addSibling("one too many"));
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    done(cluster.node("c").ask(putAt("merged", ConsistencyLevel.ALL, true)));
    cluster.passUntil(isApproved::get);
    cluster.network.release();
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.QuorumNotMet.class);
  }

  @Test
  void aFallbackNodeCoordinatesIfNoOwnerCanBeReached() {
    List.of("a", "b", "c").forEach(cluster::takeAway);
    Outcome.WriteDone written = done(cluster.node("d").ask(put("v")));
    assertThat(written.answered()).isEqualTo(2);
    assertThat(valuesOf(cluster.node("d").hints.heldFor(A, KEY))).containsExactly("v");
    assertThat(cluster.node("d").ask(putAt("w", ConsistencyLevel.QUORUM, true)))
        .isInstanceOf(Outcome.QuorumNotMet.class);
  }

  @Test
  void aFallbackNodeCoordinatesIfAllOwnersAreUnresponsive() {
    cluster.owners.forEach(cluster.network::silence);
    done(cluster.node("d").ask(put("v")));
    assertThat(valuesOf(cluster.node("d").hints.heldFor(C, KEY))).containsExactly("v");
  }

  /**
   * The owners never receive the forwarded write, so node d coordinates it. The owners do respond
   * to d's reads of the causal context, and they store d's version.
   */
  @Test
  void fallbackCoordinatorSupersedesVersionsKnownToAQuorumOfOwners() {
    done(cluster.node("a").ask(putAt("old", ConsistencyLevel.QUORUM, true)));
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof EventualMessage.Forward);
    done(cluster.node("d").ask(putAt("new", ConsistencyLevel.QUORUM, true)));
    assertThat(cluster.readAt("b")).containsExactly("new");
    cluster.network.lose();
  }

  @Test
  void hintForAnUnreachableOwnerCountsTowardsTheWriteQuorum() {
    cluster.takeAway("c");
    done(cluster.node("a").ask(putAt("v", ConsistencyLevel.ALL, false)));
    assertThat(valuesOf(cluster.node("d").hints.heldFor(C, KEY))).containsExactly("v");
  }

  @Test
  void hintForAnUnresponsiveOwnerIsStoredAfterTheWriteIsAcknowledged() {
    cluster.network.silence(C);
    done(cluster.node("a").ask(put("v")));
    cluster.passUntil(() -> valuesOf(cluster.node("d").hints.heldFor(C, KEY)).contains("v"));
  }

  @Test
  void acknowledgedWriteReleasesItsMemoryOnceTheHintIsStored() {
    cluster.network.silence(C);
    done(cluster.node("a").ask(put("v")));
    cluster.passUntil(() -> valuesOf(cluster.node("d").hints.heldFor(C, KEY)).contains("v"));
    cluster.passUntil(() -> cluster.node("a").accounts.lingering().used() <= 0);
    assertThat(cluster.node("a").accounts.lingering().used()).isZero();
  }

  @Test
  void acknowledgedWriteStopsWaitingForAnUnresponsiveOwnerIfItGetsNoMemory() {
    long taken = 1L << 30;
    cluster.node("a").accounts.lingering().newPermit().adjust(taken);
    cluster.network.silence(C);
    done(cluster.node("a").ask(put("v")));
    cluster.pass(FALLBACK_AFTER.multipliedBy(2));
    assertThat(valuesOf(cluster.node("d").hints.heldFor(C, KEY))).isEmpty();
    assertThat(cluster.node("a").accounts.lingering().used()).isEqualTo(taken);
  }

  @Test
  void writeThatMayNotLingerKeepsTheDeferredHintForAnOverdueOwner() {
    cluster.takeAway("d");
    cluster.takeAway("e");
    cluster.node("a").accounts.lingering().newPermit().adjust(1L << 30);
    cluster.network.silence(C);
    cluster.network.holdWhere(
        (to, envelope) -> to.equals(B) && envelope.message() instanceof EventualMessage.Store);
    CompletableFuture<Outcome> outcome = cluster.node("a").submit(put("v"));
    cluster.passUntil(() -> cluster.network.heldCount() == 1);
    // The first timeout makes the write read its context, and the second makes C overdue.
    cluster.pass(FALLBACK_AFTER.multipliedBy(2).plusMillis(100));
    assertThat(valuesOf(cluster.node("a").hints.heldFor(C, KEY))).isEmpty();

    cluster.network.release();
    done(cluster.get(outcome));
    cluster.passUntil(() -> valuesOf(cluster.node("a").hints.heldFor(C, KEY)).contains("v"));
  }

  @Test
  void hintsOnTheCoordinatingOwnerDoNotCountTowardsTheWriteQuorum() {
    cluster.takeAway("b");
    cluster.takeAway("c");
    cluster.takeAway("d");
    cluster.takeAway("e");
    Outcome outcome = cluster.node("a").ask(put("v"));
    assertThat(outcome).isInstanceOf(Outcome.QuorumNotMet.class);
    Outcome.QuorumNotMet missed = (Outcome.QuorumNotMet) outcome;
    assertThat(missed.required()).isEqualTo(2);
    assertThat(missed.received()).isEqualTo(1);
    assertThat(valuesOf(cluster.node("a").hints.heldFor(B, KEY))).containsExactly("v");
  }

  @Test
  void strictQuorumWriteFailsEarlyIfTooFewOwnersAreReachable() {
    cluster.takeAway("c");
    long began = cluster.node("a").clock.nanos();
    Outcome outcome = cluster.node("a").ask(putAt("v", ConsistencyLevel.ALL, true));
    assertThat(outcome).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(((Outcome.QuorumNotMet) outcome).received()).isBetween(1, 2);
    assertThat(cluster.node("a").clock.nanos() - began).isLessThan(FakeReplicas.TIMEOUT.toNanos());
  }

  @Test
  void writeSucceedsEvenIfNoNodeAcceptsAHintForAnUnreachableOwner() {
    cluster.takeAway("c");
    cluster.nodes.values().forEach(node -> node.hints.setFull(true));
    Outcome.WriteDone written = done(cluster.node("a").ask(put("v")));
    assertThat(written.answered()).isEqualTo(2);
    // The write must finish without waiting for its timeout.
    cluster.passUntil(() -> cluster.node("a").peers.openCount() == 0);
  }

  @Test
  void writeIsNotReportedAsRefusedWhileAnUnresponsiveOwnerMayStillApplyIt() {
    cluster.network.silence(A);
    cluster.node("b").replica.refuse(Reason.OVERLOADED);
    cluster.node("c").replica.refuse(Reason.OVERLOADED);
    cluster.node("d").hints.setFull(true);
    assertThat(cluster.node("d").ask(put("v"))).isInstanceOf(Outcome.QuorumNotMet.class);
    cluster.network.wake(A);
    cluster.node("a").replica.refuse(Reason.OVERLOADED);
    assertThat(cluster.node("d").ask(put("v"))).isInstanceOf(Outcome.Overloaded.class);
  }

  @Test
  void errorListsTheReasonsWhenEveryOwnerRefusesAWrite() {
    cluster.close();
    cluster = new FakeReplicas(2, 2);
    cluster.node("a").replica.refuse(Reason.DISK);
    cluster.node("b").replica.refuse(Reason.DISK);
    assertThat(cluster.node("a").ask(latest("v")))
        .isInstanceOfSatisfying(
            Outcome.QuorumNotMet.class,
            refused -> assertThat(refused.detail()).contains("{a=DISK, b=DISK}; nothing was done"));
  }

  @Test
  void failureNamesFullDisksWhicheverNodeReceivesTheWrite() {
    cluster.nodes.values().forEach(node -> node.hints.setFull(true));
    cluster.node("c").replica.refuse(Reason.DISK);
    assertThat(cluster.node("c").ask(put("v"))).isInstanceOf(Outcome.WriteDone.class);
    cluster.node("b").replica.refuse(Reason.DISK);
    List.of("a", "b", "c", "d").forEach(this::assertWriteFailsForAFullDisk);
    cluster.node("a").replica.refuse(Reason.DISK);
    assertWriteFailsForAFullDisk("a");
  }

  private void assertWriteFailsForAFullDisk(String node) {
    assertThat(cluster.node(node).ask(put("v")))
        .as("the outcome on %s", node)
        .isInstanceOfSatisfying(
            Outcome.QuorumNotMet.class, few -> assertThat(few.isDiskFull()).isTrue());
  }

  @Test
  void clientGetsAnOverloadErrorIfOwnersBecomeOverloadedDuringAForwardedWrite() {
    cluster.node("a").replica.refuse(Reason.OVERLOADED);
    cluster.network.holdWhere((to, envelope) -> {
      if (envelope.message() instanceof PeerMessage.Proceed) {
        cluster.nodes.get(to).replica.refuse(Reason.OVERLOADED);
      }
      return false;
    });
    assertThat(cluster.node("a").ask(FakeReplicas.addSibling("v")))
        .isInstanceOf(Outcome.Overloaded.class);
  }

  @Test
  void writeWaitsWhileTheDisksOfAllOwnersAreStalled() {
    cluster.nodes.values().forEach(node -> node.replica.refuse(Reason.STALLED));
    AtomicInteger forwarded = new AtomicInteger();
    cluster.network.holdWhere((to, envelope) -> {
      // The disks recover only after the write has tried both other owners and started over.
      if (envelope.message() instanceof EventualMessage.Forward
          && forwarded.incrementAndGet() == 3) {
        cluster.nodes.values().forEach(node -> node.replica.refuse(null));
      }
      return false;
    });
    done(cluster.node("a").ask(latest("v")));
    assertThat(cluster.readAt("b")).containsExactly("v");
  }

  @Test
  void writeIsRefusedIfTheDisksOfAllOwnersStayStalled() {
    cluster.nodes.values().forEach(node -> node.replica.refuse(Reason.STALLED));
    assertThat(cluster.node("a").ask(latest("v"))).isInstanceOf(Outcome.Overloaded.class);
  }

  /** Without a fallback node, the write can only wait, wherever it has arrived. */
  @ParameterizedTest
  @ValueSource(strings = {"bc", "ac", "ab", "abc"})
  void writeWaitsForBusyOwnersAndLeavesNeitherHintsNorSiblings(String busy) {
    cluster.close();
    cluster = new FakeReplicas(3, 3, 1, 1000, FALLBACK_AFTER);
    List.of(busy.split("")).forEach(owner -> cluster.node(owner).replica.refuse(Reason.OVERLOADED));
    AtomicInteger hints = new AtomicInteger();
    AtomicInteger versions = new AtomicInteger();
    cluster.network.holdWhere((to, envelope) -> {
      hints.addAndGet(envelope.message() instanceof EventualMessage.StoreHint ? 1 : 0);
      versions.addAndGet(envelope.message() instanceof PeerMessage.Proceed ? 1 : 0);
      return false;
    });
    CompletableFuture<Outcome> outcome =
        cluster.node("a").submit(within(put("v"), Duration.ofSeconds(30)));
    cluster.pass(Duration.ofSeconds(20));
    assertThat(outcome).isNotDone();
    cluster.nodes.values().forEach(node -> node.replica.refuse(null));
    done(cluster.get(outcome));
    cluster.passUntil(() -> cluster.owners.stream().allMatch(owner -> holds(owner, "v")));
    assertThat(cluster.readAt("b")).containsExactly("v");
    assertThat(hints).hasValue(0);
    assertThat(versions).hasValueLessThanOrEqualTo(1);
  }

  @Test
  void ownerThatIsTooBusyForAFollowUpVersionLeavesNoSibling() {
    cluster.network.silence(A);
    done(cluster.node("b").ask(putAt("old", ConsistencyLevel.QUORUM, true)));
    cluster.network.wake(A);
    cluster.network.holdWhere((to, envelope) -> {
      if (envelope.message() instanceof EventualMessage.ContextReply) {
        cluster.node("a").replica.refuse(Reason.OVERLOADED);
      }
      return false;
    });
    done(cluster.node("a").ask(putAt("new", ConsistencyLevel.QUORUM, true)));
    assertThat(cluster.readAt("b")).containsExactly("new");
  }

  @Test
  void aWriteToASingleOverloadedOwnerIsRefused() {
    cluster.close();
    cluster = new FakeReplicas(1, 1);
    cluster.node("a").replica.refuse(Reason.OVERLOADED);
    assertThat(cluster.node("a").ask(latest("v"))).isInstanceOf(Outcome.Overloaded.class);
  }

  @Test
  void overwriteReadsTheCausalContextFromOtherOwnersIfOneIsUnresponsive() {
    done(cluster.node("a").ask(putAt("old", ConsistencyLevel.ALL, true)));
    cluster.network.silence(C);
    done(cluster.node("a").ask(putAt("newer", ConsistencyLevel.QUORUM, true)));
    cluster.network.wake(C);
    cluster.network.silence(A);
    done(cluster.node("c").ask(put("newest")));
    assertThat(cluster.readAt("b")).containsExactly("newest");
  }

  /**
   * The slow owners are reachable, and only they know the version that the write must supersede.
   */
  @Test
  void overwriteWaitsForSlowOwnersToReturnTheirCausalContext() {
    cluster.network.silence(A);
    done(cluster.node("b").ask(putAt("newer", ConsistencyLevel.QUORUM, true)));
    cluster.network.wake(A);
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof EventualMessage.ContextReply);
    CompletableFuture<Outcome> outcome =
        cluster.node("a").submit(within(put("newest"), Duration.ofSeconds(20)));
    cluster.passUntil(() -> cluster.network.heldCount() >= 2);
    cluster.skip(Duration.ofSeconds(2));
    cluster.pass(Duration.ofMillis(200));
    assertThat(outcome).isNotDone();
    cluster.network.release();
    done(cluster.get(outcome));
    assertThat(cluster.readAt("c")).containsExactly("newest");
  }

  /** The owners' responses are delayed for most of the timeout, but arrive before the deadline. */
  @Test
  void strictQuorumWriteSupersedesEarlierWritesEvenIfOwnersRespondVeryLate() {
    cluster.network.silence(A);
    done(cluster.node("b").ask(putAt("newer", ConsistencyLevel.QUORUM, true)));
    cluster.network.wake(A);
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof EventualMessage.ContextReply);
    CompletableFuture<Outcome> outcome =
        cluster
            .node("a")
            .submit(
                within(putAt("newest", ConsistencyLevel.QUORUM, true), Duration.ofSeconds(120)));
    cluster.passUntil(() -> cluster.network.heldCount() >= 2);
    cluster.skip(Duration.ofSeconds(90));
    cluster.pass(Duration.ofMillis(200));
    assertThat(outcome).isNotDone();
    cluster.network.release();
    done(cluster.get(outcome));
    assertThat(cluster.readAt("c")).containsExactly("newest");
  }

  /**
   * The version that the write must supersede may be stored only on the owners that are starting.
   */
  @Test
  void strictQuorumWriteWaitsForOwnersThatAreStarting() {
    cluster.network.silence(A);
    done(cluster.node("b").ask(putAt("newer", ConsistencyLevel.QUORUM, true)));
    cluster.network.wake(A);
    cluster.node("b").replica.refuse(Reason.STARTING);
    cluster.node("c").replica.refuse(Reason.STARTING);
    CompletableFuture<Outcome> outcome =
        cluster
            .node("a")
            .submit(within(putAt("newest", ConsistencyLevel.QUORUM, true), Duration.ofSeconds(20)));
    cluster.pass(Duration.ofMillis(200));
    assertThat(outcome).isNotDone();
    cluster.node("b").replica.refuse(null);
    cluster.node("c").replica.refuse(null);
    cluster.skip(Duration.ofSeconds(2));
    done(cluster.get(outcome));
    assertThat(cluster.readAt("c")).containsExactly("newest");
  }

  /**
   * The write must wait for the new owner to catch up, because the version to supersede may have
   * been acknowledged just before that node became an owner.
   */
  @Test
  void strictQuorumWriteWaitsForTheOnlyReachablePeerToCatchUp() {
    cluster.network.silence(A);
    done(cluster.node("b").ask(putAt("newer", ConsistencyLevel.QUORUM, true)));
    cluster.network.wake(A);
    cluster.takeAway("b");
    cluster.node("c").replica.setCaughtUp(false);
    CompletableFuture<Outcome> outcome =
        cluster
            .node("a")
            .submit(within(putAt("newest", ConsistencyLevel.QUORUM, true), Duration.ofSeconds(20)));
    cluster.pass(Duration.ofMillis(200));
    assertThat(outcome).isNotDone();
    cluster.node("c").replica.setCaughtUp(true);
    cluster.skip(Duration.ofSeconds(1));
    done(cluster.get(outcome));
    assertThat(cluster.readAt("c")).containsExactly("newest");
  }

  @Test
  void strictQuorumWriteWaitsOnlyBrieflyForAnOwnerThatLostItsData() {
    cluster.takeAway("b");
    cluster.node("c").replica.wipe();
    CompletableFuture<Outcome> first =
        cluster
            .node("a")
            .submit(within(putAt("one", ConsistencyLevel.QUORUM, true), Duration.ofSeconds(20)));
    cluster.pass(Duration.ofMillis(200));
    assertThat(first).isNotDone();
    cluster.skip(Duration.ofSeconds(3));
    done(cluster.get(first));
    done(
        cluster
            .node("a")
            // The second write does not wait again.
            .ask(putAt("two", ConsistencyLevel.QUORUM, true)));
    assertThat(cluster.readAt("a")).containsExactly("two");
  }

  @Test
  void failedStrictQuorumWriteReportsHowManyOwnersResponded() {
    cluster.network.silence(B);
    cluster.network.silence(C);
    CompletableFuture<Outcome> outcome =
        cluster.node("a").submit(putAt("unheard", ConsistencyLevel.QUORUM, true));
    cluster.settle();
    cluster.skip(FakeReplicas.TIMEOUT);
    assertThat(cluster.get(outcome))
        .isInstanceOfSatisfying(
            Outcome.QuorumNotMet.class,
            refused -> {
              assertThat(refused.required()).isEqualTo(2);
              assertThat(refused.received()).isEqualTo(1);
            });
  }

  @Test
  void writeIsNotAppliedAfterItsDeadline() {
    cluster.network.holdWhere(
        (to, envelope) -> envelope.message() instanceof EventualMessage.ContextReply);
    CompletableFuture<Outcome> outcome =
        cluster
            .node("a")
            .submit(within(putAt("late", ConsistencyLevel.ONE, false), Duration.ofSeconds(60)));
    cluster.passUntil(() -> cluster.network.heldCount() > 0);
    cluster.skip(Duration.ofSeconds(61));
    assertThat(cluster.get(outcome)).isInstanceOf(Outcome.QuorumNotMet.class);
    cluster.network.release();
    cluster.settle();
    assertThat(cluster.owners).noneMatch(owner -> holds(owner, "late"));
  }

  @Test
  void ownersRefuseForwardedWritesAboveTheirLimitButServeTheirOwnClients() {
    cluster.close();
    cluster = new FakeReplicas(4, 3, 1, 0);
    Set<NodeId> refusing = ConcurrentHashMap.newKeySet();
    cluster.network.holdWhere((to, envelope) -> {
      if (envelope.message() instanceof PeerMessage.Refused refused
          && refused.reason() == Reason.OVERLOADED) {
        refusing.add(envelope.from());
      }
      return false;
    });
    done(cluster.node("d").ask(put("forwarded"))); // Node d then coordinates the write itself.
    assertThat(refusing).containsExactlyInAnyOrder(A, B, C);
    done(cluster.node("a").ask(put("local")));
  }

  /**
   * Writes that are still replicating after their acknowledgement must not count against the limit
   * on forwarded writes.
   */
  @Test
  void backgroundReplicationOfAcknowledgedWritesDoesNotBlockNewWrites() {
    cluster.close();
    cluster = new FakeReplicas(4, 3, 1, 4, Duration.ofSeconds(1));
    cluster.network.silence(C);
    cluster.node("d").unreachable.addAll(List.of(B, C)); // This makes d forward every write to a.
    for (int i = 0; i < 20; i++) {
      done(cluster.node("d").ask(put("v" + i)));
    }
  }

  /** A coordinator that has lost its disk does not know which versions the write must supersede. */
  @Test
  void coordinatorThatLostItsDataReadsTheCausalContextFromAQuorumOfOtherOwners() {
    // Repeat the test, so that the other two owners are asked in both orders.
    for (int i = 0; i < 5; i++) {
      cluster.network.silence(B);
      done(cluster.node("c").ask(putAt("newer " + i, ConsistencyLevel.QUORUM, true)));
      cluster.network.wake(B);
      cluster.node("a").replica.wipe();
      cluster.node("a").forgetHealth();
      done(cluster.node("a").ask(putAt("newest " + i, ConsistencyLevel.ALL, true)));
      assertThat(cluster.readAt("c")).containsExactly("newest " + i);
      // Without this, the next write would wait for node a to catch up.
      cluster.node("a").replica.setCaughtUp(true);
    }
  }

  @Test
  void overwriteReplacesTheOldValueEvenIfOnlyOneReachableOwnerIsCaughtUp() {
    done(cluster.node("a").ask(putAt("old", ConsistencyLevel.ALL, true)));
    cluster.node("a").replica.wipe();
    cluster.takeAway("c");
    done(cluster.node("a").ask(put("new")));
    assertThat(cluster.readAt("b")).containsExactly("new");
  }
}
