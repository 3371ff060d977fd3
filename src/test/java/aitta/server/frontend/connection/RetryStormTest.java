package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the admission queue with clients that give up, on a manual clock. */
class RetryStormTest {
  private static final int CLIENT_TIMEOUT_MILLIS = 500;
  private static final int SWEEP_MILLIS = 50;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> sweeps = new ArrayDeque<>();
  private long now;
  private AdmissionQueue queue = queueWith(1);
  private AdmissionQueue.Permit running = queue.enter();

  private AdmissionQueue queueWith(int slots) {
    return new AdmissionQueue(
        tasks::add, sweeps::add, () -> now, TimeUnit.SECONDS.toNanos(1), slots);
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void pass(int millis) {
    runTasks();
    for (int left = millis; left > 0; left -= SWEEP_MILLIS) {
      now += TimeUnit.MILLISECONDS.toNanos(Math.min(left, SWEEP_MILLIS));
      if (!sweeps.isEmpty()) {
        sweeps.remove().run();
      }
      runTasks();
    }
  }

  private static List<AdmissionQueue.Permit> many(int count, Supplier<AdmissionQueue.Permit> one) {
    return Stream.generate(one).limit(count).toList();
  }

  private void clientsGiveUp(int count) {
    List<AdmissionQueue.Permit> impatient = many(count, queue::enter);
    pass(CLIENT_TIMEOUT_MILLIS);
    impatient.forEach(AdmissionQueue.Permit::abandon);
    runTasks();
  }

  /** Finishes the running request, and returns the candidate that runs next. */
  private AdmissionQueue.Permit next(List<AdmissionQueue.Permit> candidates) {
    running.leave();
    runTasks();
    running = candidates.stream().filter(RetryStormTest::isRunning).findAny().orElseThrow();
    return running;
  }

  private static boolean isRunning(AdmissionQueue.Permit permit) {
    return permit.getNow(false) && !permit.isOver();
  }

  @Test
  void abandonedRequestIsRefusedAndTakesNoSlot() {
    AdmissionQueue.Permit gone = queue.enter();
    AdmissionQueue.Permit waiting = queue.enter();
    assertThat(gone.abandon()).isTrue();
    assertThat(next(List.of(gone, waiting))).isSameAs(waiting);
    assertThat(gone).isCompletedWithValue(false);
    assertThat(waiting.abandon()).as("a request that has started is not dropped").isFalse();
  }

  @Test
  void requestThatIsAbandonedBetweenItsAdmissionAndItsStartIsRefused() {
    AdmissionQueue.Permit gone = queue.enter();
    running.leave();
    assertThat(gone.abandon()).isTrue();
    runTasks();
    assertThat(gone).isCompletedWithValue(false);
    gone.leave();
    assertThat(queue.usedSlots()).isZero();
  }

  @Test
  void occasionalImpatientClientsDoNotChangeTheOrder() {
    List<AdmissionQueue.Permit> patient = many(1000, queue::enter);
    for (int i = 0; i < patient.size(); i++) {
      if (i % RetryStorm.ADMITTED_PER_ABANDONED == 0) {
        queue.enter().abandon();
      }
      assertThat(next(patient)).isSameAs(patient.get(i));
    }
  }

  @Test
  void clientsThatGiveUpOnASlowOwnerAreNoStorm() {
    queue = queueWith(1000);
    List<AdmissionQueue.Permit> stuck = many(500, queue::enter);
    pass(CLIENT_TIMEOUT_MILLIS);
    AdmissionQueue.Permit queued = queue.enter();
    stuck.forEach(AdmissionQueue.Permit::abandon);
    assertThat(queue.isRetryStorm()).isFalse();
    runTasks();
    assertThat(queued).isCompletedWithValue(true);
  }

  @Test
  void newestRequestRunsFirstDuringAStorm() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    List<AdmissionQueue.Permit> permits = many(3, queue::enter);
    assertThat(List.of(next(permits), next(permits), next(permits)))
        .containsExactly(permits.get(2), permits.get(1), permits.get(0));
  }

  @Test
  void establishedConnectionsArePreferredButNewOnesGetATurn() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    List<AdmissionQueue.Permit> all = new ArrayList<>(many(100, queue::enter));
    List<AdmissionQueue.Permit> unestablished = many(100, () -> queue.enter(true));
    all.addAll(unestablished);
    assertThat(many(3 * AdmissionQueue.STORM_CYCLE, () -> next(all)))
        .filteredOn(unestablished::contains)
        .hasSize(3);
  }

  @Test
  void clientThatOutwaitsTheStormClientsIsServedAlthoughNewerRequestsWait() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    AdmissionQueue.Permit patient = queue.enter(true);
    pass(CLIENT_TIMEOUT_MILLIS * 3 / 2);
    List<AdmissionQueue.Permit> all = new ArrayList<>(many(100, queue::enter));
    all.add(patient);
    assertThat(many(AdmissionQueue.STORM_CYCLE / 2, () -> next(all))).contains(patient);
  }

  @Test
  void impatientClientIsRefusedAfterHalfItsTimeoutOnlyDuringAStorm() {
    AdmissionQueue.Permit before = queue.enter();
    before.markImpatient();
    pass(CLIENT_TIMEOUT_MILLIS);
    assertThat(before).isNotDone();
    before.leave();

    clientsGiveUp(RetryStorm.EVIDENCE);
    AdmissionQueue.Permit other = queue.enter();
    AdmissionQueue.Permit impatient = queue.enter();
    impatient.markImpatient();
    pass(CLIENT_TIMEOUT_MILLIS / 2);
    assertThat(impatient).isNotDone();
    pass(SWEEP_MILLIS);
    assertThat(impatient).isCompletedWithValue(false);
    assertThat(other).isNotDone();
  }

  @Test
  void stormEndsWhenClientsStopGivingUp() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    List<AdmissionQueue.Permit> patient = many(2, queue::enter);
    pass((int) TimeUnit.NANOSECONDS.toMillis(RetryStorm.HOLD_NANOS) - 1);
    assertThat(queue.isRetryStorm()).isTrue();
    pass(1);
    assertThat(queue.isRetryStorm()).isFalse();
    assertThat(next(patient)).isSameAs(patient.get(0));
  }

  @Test
  void stormIsForgottenOnceTheQueueHasStayedEmpty() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    pass((int) TimeUnit.NANOSECONDS.toMillis(RetryStorm.CALM_NANOS));
    List<AdmissionQueue.Permit> later = many(2, queue::enter);
    assertThat(next(later)).isSameAs(later.get(0));
  }

  @Test
  void stormLowersTheConcurrencyWhileRequestsTakeTooLongOnAnotherNode() {
    queue = queueWith(1000);
    List<AdmissionQueue.Permit> slow = many(1000, queue::enter);
    runTasks();
    clientsGiveUp(RetryStorm.EVIDENCE);
    List<AdmissionQueue.Permit> fresh = many(1000, queue::enter);
    slow.forEach(AdmissionQueue.Permit::leave);
    runTasks();
    assertThat(queue.usedSlots()).isEqualTo(AdmissionQueue.USUAL);

    fresh.stream().filter(RetryStormTest::isRunning).toList().forEach(AdmissionQueue.Permit::leave);
    runTasks();
    assertThat(queue.usedSlots()).as("after fast requests").isGreaterThan(AdmissionQueue.USUAL);
  }

  /**
   * Models a node with 40 slots, in which a request takes 40 ms, so that it can serve one request
   * per millisecond. Three requests arrive per millisecond for ten seconds.
   */
  @Test
  void mostOfTheCapacityServesClientsInTimeAtThreeTimesTheLoad() {
    int serviceMillis = 40;
    int millis = 10_000;
    queue = queueWith(serviceMillis);
    record Finish(long atNanos, AdmissionQueue.Permit permit) {}
    Deque<AdmissionQueue.Permit> clients = new ArrayDeque<>();
    Deque<Finish> finishes = new ArrayDeque<>();
    long timeout = TimeUnit.MILLISECONDS.toNanos(CLIENT_TIMEOUT_MILLIS);
    int servedInTime = 0;
    for (int tick = 0; tick < millis; tick++) {
      now += TimeUnit.MILLISECONDS.toNanos(1);
      while (!clients.isEmpty() && clients.peek().ageNanos() > timeout) {
        clients.remove().abandon();
      }
      for (AdmissionQueue.Permit permit : many(3, queue::enter)) {
        clients.add(permit);
        permit.thenAccept(
            mayRun -> {
              if (mayRun) {
                finishes.add(
                    new Finish(now + TimeUnit.MILLISECONDS.toNanos(serviceMillis), permit));
              } else {
                permit.leave();
              }
            });
      }
      while (!finishes.isEmpty() && finishes.peek().atNanos() <= now) {
        AdmissionQueue.Permit finished = finishes.remove().permit();
        servedInTime += finished.ageNanos() <= timeout ? 1 : 0;
        finished.leave();
      }
      if (tick % SWEEP_MILLIS == 0 && !sweeps.isEmpty()) {
        sweeps.remove().run();
      }
      runTasks();
    }
    assertThat(servedInTime).isGreaterThan(millis * 9 / 10);
  }
}
