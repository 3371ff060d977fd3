package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.connection.AdmissionQueue.Arrival;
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
  private AdmissionQueue.Slot running = queue.enter();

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

  private static List<AdmissionQueue.Slot> many(int count, Supplier<AdmissionQueue.Slot> one) {
    return Stream.generate(one).limit(count).toList();
  }

  private void clientsGiveUp(int count) {
    List<AdmissionQueue.Slot> impatient = many(count, queue::enter);
    pass(CLIENT_TIMEOUT_MILLIS);
    impatient.forEach(AdmissionQueue.Slot::abandon);
    runTasks();
  }

  /** Finishes the running request, and returns the candidate that runs next. */
  private AdmissionQueue.Slot next(List<AdmissionQueue.Slot> candidates) {
    running.leave();
    runTasks();
    running = candidates.stream().filter(RetryStormTest::isRunning).findAny().orElseThrow();
    return running;
  }

  private static boolean isRunning(AdmissionQueue.Slot slot) {
    return slot.getNow(false) && !slot.isOver();
  }

  @Test
  void abandonedRequestIsRefusedAndTakesNoSlot() {
    AdmissionQueue.Slot gone = queue.enter();
    AdmissionQueue.Slot waiting = queue.enter();
    assertThat(gone.abandon()).isTrue();
    assertThat(next(List.of(gone, waiting))).isSameAs(waiting);
    pass(SWEEP_MILLIS);
    assertThat(gone).isCompletedWithValue(false);
    assertThat(waiting.abandon()).as("a request that has started is not dropped").isFalse();
  }

  @Test
  void requestThatIsAbandonedBetweenItsAdmissionAndItsStartIsRefused() {
    AdmissionQueue.Slot gone = queue.enter();
    running.leave();
    assertThat(gone.abandon()).isTrue();
    runTasks();
    assertThat(gone).isCompletedWithValue(false);
    gone.leave();
    assertThat(queue.usedSlots()).isZero();
  }

  @Test
  void occasionalImpatientClientsDoNotChangeTheOrder() {
    List<AdmissionQueue.Slot> patient = many(1000, queue::enter);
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
    List<AdmissionQueue.Slot> stuck = many(500, queue::enter);
    pass(CLIENT_TIMEOUT_MILLIS);
    AdmissionQueue.Slot queued = queue.enter();
    stuck.forEach(AdmissionQueue.Slot::abandon);
    assertThat(queue.isRetryStorm()).isFalse();
    runTasks();
    assertThat(queued).isCompletedWithValue(true);
  }

  @Test
  void newestRequestRunsFirstDuringAStorm() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    List<AdmissionQueue.Slot> slots = many(3, queue::enter);
    assertThat(List.of(next(slots), next(slots), next(slots)))
        .containsExactly(slots.get(2), slots.get(1), slots.get(0));
  }

  @Test
  void establishedConnectionsArePreferredButNewOnesGetATurn() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    List<AdmissionQueue.Slot> all = new ArrayList<>(many(100, queue::enter));
    List<AdmissionQueue.Slot> unestablished = many(100, () -> queue.enter(Arrival.NEW));
    all.addAll(unestablished);
    assertThat(many(3 * AdmissionQueue.STORM_CYCLE, () -> next(all)))
        .filteredOn(unestablished::contains)
        .hasSize(3);
  }

  @Test
  void clientThatOutwaitsTheStormClientsIsServedAlthoughNewerRequestsWait() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    AdmissionQueue.Slot patient = queue.enter(Arrival.NEW);
    pass(CLIENT_TIMEOUT_MILLIS * 3 / 2);
    List<AdmissionQueue.Slot> all = new ArrayList<>(many(100, queue::enter));
    all.add(patient);
    assertThat(many(AdmissionQueue.PATIENT_CYCLE, () -> next(all))).contains(patient);
  }

  @Test
  void stormEndsWhenClientsStopGivingUp() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    List<AdmissionQueue.Slot> patient = many(2, queue::enter);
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
    List<AdmissionQueue.Slot> later = many(2, queue::enter);
    assertThat(next(later)).isSameAs(later.get(0));
  }

  @Test
  void stormLowersTheConcurrencyWhileRequestsTakeTooLongOnAnotherNode() {
    queue = queueWith(1000);
    List<AdmissionQueue.Slot> slow = many(1000, queue::enter);
    runTasks();
    clientsGiveUp(RetryStorm.EVIDENCE);
    List<AdmissionQueue.Slot> fresh = many(1000, queue::enter);
    slow.forEach(AdmissionQueue.Slot::leave);
    runTasks();
    int lowered = queue.usedSlots();
    assertThat(lowered).isEqualTo(RetryStorm.MIN_CEILING);

    many(1000, queue::enter);
    fresh.stream().filter(RetryStormTest::isRunning).toList().forEach(AdmissionQueue.Slot::leave);
    runTasks();
    assertThat(queue.usedSlots()).as("after fast requests").isGreaterThan(lowered);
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
    record Finish(long atNanos, AdmissionQueue.Slot slot) {}
    Deque<AdmissionQueue.Slot> clients = new ArrayDeque<>();
    Deque<Finish> finishes = new ArrayDeque<>();
    long timeout = TimeUnit.MILLISECONDS.toNanos(CLIENT_TIMEOUT_MILLIS);
    int servedInTime = 0;
    for (int tick = 0; tick < millis; tick++) {
      now += TimeUnit.MILLISECONDS.toNanos(1);
      while (!clients.isEmpty() && clients.peek().ageNanos() > timeout) {
        clients.remove().abandon();
      }
      for (AdmissionQueue.Slot slot : many(3, queue::enter)) {
        clients.add(slot);
        slot.thenAccept(
            mayRun -> {
              if (mayRun) {
                finishes.add(new Finish(now + TimeUnit.MILLISECONDS.toNanos(serviceMillis), slot));
              } else {
                slot.leave();
              }
            });
      }
      while (!finishes.isEmpty() && finishes.peek().atNanos() <= now) {
        AdmissionQueue.Slot finished = finishes.remove().slot();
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

  @Test
  void waitsThatBeganUnseenHardlyLowerTheEstimatedTimeout() {
    long timeout = TimeUnit.MILLISECONDS.toNanos(CLIENT_TIMEOUT_MILLIS);
    RetryStorm storm = new RetryStorm();
    for (int i = 0; i < 1000; i++) {
      storm.onAbandoned(i % 5 == 0 ? timeout : timeout / 3, 0);
    }
    assertThat(storm.clientTimeoutNanos()).isBetween(timeout / 10 * 9, timeout);
  }

  private void clientsGiveUpInTheAcceptQueue() {
    for (int i = 0; i < RetryStorm.EVIDENCE; i++) {
      queue.onAbandonedUnseen(TimeUnit.MILLISECONDS.toNanos(CLIENT_TIMEOUT_MILLIS));
    }
  }

  @Test
  void delayedRequestsYieldToFreshOnesUntilTheirClientsProveToBePatient() {
    queue = queueWith(1000);
    clientsGiveUpInTheAcceptQueue();
    List<AdmissionQueue.Slot> delayed = many(50, () -> queue.enter(Arrival.DELAYED));
    pass(CLIENT_TIMEOUT_MILLIS);
    assertThat(queue.usedSlots()).isEqualTo(AdmissionQueue.DOUBTFUL);
    assertThat(queue.enter(Arrival.NEW)).isCompletedWithValue(true);

    pass(CLIENT_TIMEOUT_MILLIS / 2);
    assertThat(delayed).allMatch(RetryStormTest::isRunning);
  }

  @Test
  void delayedRequestsRunAtOnceWithoutAStorm() {
    queue = queueWith(1000);
    assertThat(many(AdmissionQueue.LEAST, () -> queue.enter(Arrival.DELAYED)))
        .allMatch(RetryStormTest::isRunning);
  }

  @Test
  void pauseOfTheProcessDoesNotEndAStorm() {
    clientsGiveUp(RetryStorm.EVIDENCE);
    queue.enter();
    now += 2 * RetryStorm.CALM_NANOS;
    queue.enter();
    assertThat(queue.isRetryStorm()).isTrue();
  }

  @Test
  void ceilingFallsGraduallyWhileRequestsAreOnlySomewhatSlow() {
    long timeout = TimeUnit.MILLISECONDS.toNanos(CLIENT_TIMEOUT_MILLIS);
    RetryStorm storm = new RetryStorm();
    for (int i = 0; i < RetryStorm.EVIDENCE; i++) {
      storm.onAbandoned(timeout, 0);
    }
    for (int i = 0; i < 300; i++) {
      storm.onFinished(timeout * 2 / 5, 300, 0);
    }
    assertThat(storm.ceiling()).isBetween(190, 210);
  }
}
