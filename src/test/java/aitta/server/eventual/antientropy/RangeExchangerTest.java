package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.antientropy.RangeExchanger.Ended;
import aitta.server.eventual.antientropy.RangeExchanger.Event;
import aitta.server.eventual.antientropy.RangeExchanger.Task;
import aitta.server.eventual.replica.Writes;
import aitta.server.support.memory.Account;
import aitta.server.support.throttle.RateLimiter;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RangeExchangerTest {
  private static final Task TASK = new Task(ExchangingNode.RANGE, new NodeId("n2"), true);
  private static final Duration PAUSE = Duration.ofMillis(250);
  private final ExchangingCluster cluster = new ExchangingCluster(2);
  private final ExchangingNode own = cluster.node("n1");
  private final ExchangingNode peer = cluster.node("n2");
  private final Account storing = new Account("storing", 16 << 20); // as on the smallest heap
  private final SharedTransfers transfers =
      new SharedTransfers(storing, RangeMessage.MAX_PIECE_BYTES);
  private final Queue<Ended> ends = new ConcurrentLinkedQueue<>();
  private final ActorRef<Ended> ended =
      cluster.spawn(
          Behaviors.receiveMessage(end -> {
            ends.add(end);
            return Behaviors.same();
          }));

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void antiEntropyExchangeMakesBothReplicasEqual() {
    fill(peer, 30);
    fill(own, 3);
    start(TASK, 1 << 30);
    Ended end = end();
    assertThat(end.end()).isInstanceOf(ExchangeStep.Completed.class);
    assertThat(end.keysRepaired()).isEqualTo(27);
    assertThat(own.replica.contents).isEqualTo(peer.replica.contents);
    assertThat(own.peers().openCount()).isZero();
  }

  @Test
  void antiEntropyExchangeFailsAfterTenSecondsWithoutAResponse() {
    peer.silent = true;
    start(TASK, 1 << 30);
    cluster.pass(Duration.ofSeconds(9));
    expectNoEnd();
    // The timeout counts from the last response, which came from the local replica.
    passUntilEnded();
    assertThat(end().end()).isEqualTo(new ExchangeStep.Failed("no response within 10 s"));
    assertThat(own.peers().openCount()).isZero();
  }

  @Test
  void exchangeWithAPeerThatIsAlreadyUnreachableEndsAtOnce() {
    peer.silent = true;
    own.unreachable.add(TASK.peer());
    start(TASK, 1 << 30);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(ends)
        .extracting(Ended::end)
        .containsExactly(new ExchangeStep.Failed("the peer is unreachable"));
  }

  @Test
  void retriesRequestsToAnOverloadedReplica() {
    fill(own, 1);
    peer.busy = 3;
    start(TASK, 1 << 30);
    expectNoEnd();
    passUntilEnded();
    assertThat(end().end()).isInstanceOf(ExchangeStep.Completed.class);
    assertThat(peer.replica.contents).hasSize(1);
  }

  @Test
  void exchangeThatMakesProgressSurvivesAnyNumberOfRefusals() {
    fill(peer, 60);
    peer.busyAfterEachResponse = 2;
    start(TASK, 1 << 30);
    cluster.pass(Duration.ofMinutes(1));
    assertThat(end().end()).isInstanceOf(ExchangeStep.Completed.class);
    assertThat(own.replica.contents).hasSize(60);
  }

  @Test
  void repairOfAValueThatNeedsAMinuteOnTheLinkFinishesAfterAFewExchanges() {
    peer.replica.join(Key.of("b", "large"), Writes.set(9, 1, "v".repeat(1 << 20)));
    peer.linkBytesPerSecond = (1 << 20) / 60;
    for (int exchange = 0; exchange < 4; exchange++) {
      start(TASK, 1 << 30);
      cluster.pass(Duration.ofMinutes(2));
    }
    assertThat(own.replica.contents).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {20_000, 1 << 20, 6 << 20})
  void concurrentCopiesFinishOnASlowLinkWithinTheirShareOfTheMemory(int valueBytes) {
    fillPeerForCopy(Math.max(2, (2 << 20) / valueBytes), valueBytes);
    peer.linkBytesPerSecond = 40_000;
    RateLimiter limiter = cluster.throttling(32 << 20);
    for (int range = 0; range < 8; range++) {
      start(new Task(range, TASK.peer(), true), limiter, true);
    }
    for (int minute = 0; minute < 60 && ends.size() < 8; minute++) {
      long requested = 0;
      for (PeerMessage.PeerRequest request : peer.asked) {
        if (request instanceof RangeMessage.FetchPiece fetch) {
          requested = Math.max(requested, fetch.maxBytes());
        }
      }
      assertThat(requested).isLessThan(Math.max(storing.capacity() / 16, valueBytes) + 1000);
      cluster.pass(Duration.ofMinutes(1));
    }
    assertThat(ends).hasSize(8).allMatch(end -> end.end() instanceof ExchangeStep.Completed);
    assertThat(own.replica.contents.keySet()).isEqualTo(peer.replica.contents.keySet());
    assertThat(storing.used()).isZero();
  }

  @Test
  void requestDoesNotTimeOutBehindTheLargeResponseToALaterRequest() {
    fillPeerForCopy(1, 1 << 20);
    peer.linkBytesPerSecond = 40_000;
    peer.nextResponseDelay = Duration.ofSeconds(1);
    for (int range = 0; range < 2; range++) {
      start(new Task(range, TASK.peer(), true), cluster.throttling(32 << 20), true);
      cluster.pass(PAUSE);
    }

    cluster.pass(Duration.ofMinutes(2));

    assertThat(ends).hasSize(2).allMatch(end -> end.end() instanceof ExchangeStep.Completed);
  }

  @Test
  void lostRequestTimesOutAlthoughLaterRequestsAreAnswered() {
    fillPeerForCopy(200, 20_000);
    peer.linkBytesPerSecond = 40_000;
    peer.nextResponseDelay = Duration.ofDays(1);
    start(TASK, 1 << 30);
    cluster.settle();
    start(new Task(TASK.range() + 1, TASK.peer(), true), cluster.throttling(32 << 20), true);

    cluster.pass(LinkProgress.TIMEOUT.multipliedBy(3));

    assertThat(end().end()).isEqualTo(new ExchangeStep.Failed("no response within 10 s"));
    expectNoEnd();
  }

  @Test
  void copyRunsAtTheRateLimitAlthoughItsRoundTripsTakeTime() {
    fillPeerForCopy(1000, 20_000);
    // The link takes half as long for a piece as the rate limit does.
    peer.linkBytesPerSecond = 2_000_000;
    start(TASK, cluster.throttling(1_000_000), true);
    cluster.pass(Duration.ofSeconds(19));
    expectNoEnd();
    cluster.pass(Duration.ofSeconds(2));
    assertThat(end().end()).isInstanceOf(ExchangeStep.Completed.class);
  }

  @Test
  void copyThatLosesItsPeerFreesItsMemoryForTheNextCopy() {
    fillPeerForCopy(3, 6 << 20);
    peer.linkBytesPerSecond = 40_000;
    start(TASK, cluster.throttling(32 << 20), true);
    cluster.pass(Duration.ofSeconds(1));
    own.unreachable.add(TASK.peer());
    cluster.pass(LinkProgress.TIMEOUT);
    assertThat(end().end()).isEqualTo(new ExchangeStep.Failed("the peer is unreachable"));

    own.unreachable.clear();
    peer.linkBytesPerSecond = 0;
    start(TASK, cluster.throttling(1 << 30), true);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(end().end()).isInstanceOf(ExchangeStep.Completed.class);
  }

  @Test
  void copyDoesNotWaitForAResponseFromAPeerThatHasRestarted() {
    fillPeerForCopy(3, 6 << 20);
    peer.linkBytesPerSecond = 40_000;
    start(TASK, cluster.throttling(32 << 20), true);
    cluster.pass(Duration.ofSeconds(1));
    long laterStart = cluster.clock().millis();
    own.peers().received(new Envelope(TASK.peer(), laterStart, 0, 0, new PeerMessage.Greet(1, 1)));
    cluster.pass(LinkProgress.TIMEOUT);
    assertThat(ends)
        .extracting(Ended::end)
        .containsExactly(new ExchangeStep.Failed("the peer has restarted"));
  }

  @Test
  void antiEntropyExchangeFailsIfAReplicaStaysOverloaded() {
    peer.busy = Integer.MAX_VALUE;
    start(TASK, 1 << 30);
    passUntilEnded();
    assertThat(end().end())
        .isInstanceOfSatisfying(
            ExchangeStep.Failed.class,
            failed -> assertThat(failed.reason()).contains("OVERLOADED"));
  }

  @Test
  void antiEntropyExchangeRespectsTheRateLimit() {
    // A simulated replica sends three keys per response, so this takes four requests.
    fill(peer, 12);
    start(TASK, 10_000);
    expectNoEnd();
    long fetches = fetches();
    assertThat(fetches).isLessThan(2);
    passUntilEnded();
    assertThat(end().end()).isInstanceOf(ExchangeStep.Completed.class);
    assertThat(fetches()).isGreaterThanOrEqualTo(4);
  }

  @Test
  void raisingTheRateLimitSpeedsUpARunningAntiEntropyExchange() {
    fill(peer, 12);
    AtomicLong rate = new AtomicLong(1);
    start(TASK, cluster.throttling(rate::get), false);
    for (int second = 0; second < 30; second++) {
      // At one byte per second, the exchange needs far more time than this.
      cluster.pass(Duration.ofSeconds(1));
    }
    expectNoEnd();
    assertThat(fetches()).isLessThan(2);
    rate.set(1 << 30);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(end().end()).isInstanceOf(ExchangeStep.Completed.class);
  }

  private Ended end() {
    cluster.settle();
    assertThat(ends).isNotEmpty();
    return ends.remove();
  }

  private void expectNoEnd() {
    cluster.settle();
    assertThat(ends).isEmpty();
  }

  /** Advances the simulated time until the exchange has finished. */
  private void passUntilEnded() {
    await()
        .pollInterval(Duration.ofMillis(2))
        .until(() -> {
          cluster.pass(PAUSE);
          return !ends.isEmpty();
        });
  }

  private long fetches() {
    return peer.asked.stream().filter(RangeMessage.FetchSiblings.class::isInstance).count();
  }

  @Test
  void antiEntropyExchangeReportsAFailureWhenItsActorIsStopped() {
    peer.silent = true;
    ActorRef<Event> exchanger = start(TASK, 1 << 30);
    cluster.kit().stop(exchanger);
    assertThat(end().end()).isEqualTo(new ExchangeStep.Failed("stopped"));
    assertThat(own.peers().openCount()).isZero();
  }

  private ActorRef<Event> start(Task task, long rate) {
    return start(task, cluster.throttling(rate), false);
  }

  private ActorRef<Event> start(Task task, RateLimiter limiter, boolean copies) {
    ExchangeRound round = new ExchangeRound(task.range(), copies);
    return cluster.spawn(
        RangeExchanger.create(own.shared(), limiter, transfers, task, round, ended));
  }

  private void fillPeerForCopy(int keys, int valueBytes) {
    String value = "v".repeat(valueBytes);
    for (int i = 0; i < keys; i++) {
      peer.replica.join(Key.of("b", "k" + i), Writes.set(9, i + 1, value));
    }
    peer.replica.keysPerPiece = Integer.MAX_VALUE;
  }

  private static void fill(ExchangingNode node, int keys) {
    for (int i = 0; i < keys; i++) {
      node.replica.join(Key.of("b", "k" + i), Writes.set(9, i + 1, "v"));
    }
  }
}
