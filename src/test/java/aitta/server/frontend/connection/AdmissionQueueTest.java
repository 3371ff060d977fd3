package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests admission control with a manual clock and a dispatcher that runs tasks only on demand. */
class AdmissionQueueTest {
  private static final Duration DAY = Duration.ofDays(1);

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> sweeps = new ArrayDeque<>();
  private long now;
  private final AdmissionQueue queue =
      new AdmissionQueue(tasks::add, sweeps::add, () -> now, () -> 0, Integer.MAX_VALUE);

  private void work(long delayMillis) {
    now += TimeUnit.MILLISECONDS.toNanos(delayMillis);
    while (!tasks.isEmpty()) {
      tasks.poll().run();
    }
  }

  /**
   * Admits as many requests as the initial concurrency limit allows, and returns their slots. Any
   * further request has to wait in the queue.
   */
  private Deque<AdmissionQueue.Slot> fill() {
    Deque<AdmissionQueue.Slot> running = new ArrayDeque<>();
    for (int i = 0; i < AdmissionQueue.LEAST; i++) {
      running.add(queue.enter(DAY, () -> false));
    }
    assertThat(running).allMatch(AdmissionQueueTest::runs);
    return running;
  }

  private static boolean runs(AdmissionQueue.Slot slot) {
    return slot.isDone() && !slot.isCompletedExceptionally() && slot.join();
  }

  @Test
  void admitsInFifoOrderWhenCpuIsSaturated() {
    Deque<AdmissionQueue.Slot> running = fill();
    List<AdmissionQueue.Slot> slots =
        new ArrayList<>(
            List.of(
                queue.enter(DAY, () -> false),
                queue.enter(DAY, () -> false),
                queue.enter(DAY, () -> false)));
    work(50);
    assertThat(slots).noneMatch(AdmissionQueue.Slot::isDone);
    running.poll().leave();
    work(0);
    assertThat(runs(slots.get(0))).isTrue();
    slots.get(1).leave();
    running.poll().leave();
    work(0);
    assertThat(runs(slots.get(2))).isTrue();
  }

  @Test
  void admitsEveryRequestImmediatelyWhileTheCpuHasCapacity() {
    assertThat(manyThatNeedNotWait()).allMatch(AdmissionQueueTest::runs);
  }

  private Deque<AdmissionQueue.Slot> manyThatNeedNotWait() {
    Deque<AdmissionQueue.Slot> running = fill();
    for (int i = 0; i < 1000; i++) {
      running.add(queue.enter(DAY, () -> false));
      work(1);
    }
    return running;
  }

  @Test
  void lowersTheConcurrencyLimitWhenTheCpuIsSaturated() {
    Deque<AdmissionQueue.Slot> running = manyThatNeedNotWait();
    for (int i = 0; i < 1000; i++) {
      running.poll().leave();
      AdmissionQueue.Slot next = queue.enter(DAY, () -> false);
      work(50);
      // If the request is still queued, the concurrency limit has dropped. Abandon the request and
      // stop.
      if (next.complete(false)) {
        break;
      }
      running.add(next);
    }
    assertThat(queue.enter(DAY, () -> false).isDone()).isFalse();
    running.forEach(AdmissionQueue.Slot::leave);
    work(0);
    assertThat(runs(queue.enter(DAY, () -> false))).isTrue();
  }

  @Test
  void concurrencyLimitDropsFurtherWhenThreadPoolSchedulingDelayIsLonger() {
    Deque<AdmissionQueue.Slot> running = manyThatNeedNotWait();
    for (int i = 0; i < 2000; i++) {
      running.add(queue.enter(DAY, () -> false));
    }
    assertThat(runAfterMany(running, 10)).isEqualTo(AdmissionQueue.USUAL);
    assertThat(runAfterMany(running, 100)).isEqualTo(AdmissionQueue.LEAST);
  }

  /**
   * Completes many requests at the given dispatcher delay, and returns how many are then running.
   */
  private long runAfterMany(Deque<AdmissionQueue.Slot> slots, long delayMillis) {
    for (int i = 0; i < 1200; i++) {
      slots.poll().leave();
      sweeps.remove().run();
      work(delayMillis);
    }
    return slots.stream().filter(AdmissionQueueTest::runs).count();
  }

  @Test
  void burstOfCpuIntensiveRequestsIsNotAdmittedAllAtOnce() {
    fill();
    List<AdmissionQueue.Slot> burst =
        Stream.generate(() -> queue.enter(DAY, () -> false)).limit(100).toList();
    burst.forEach(slot -> slot.thenRun(() -> now += TimeUnit.MILLISECONDS.toNanos(60)));
    work(0);
    assertThat(burst).filteredOn(AdmissionQueueTest::runs).hasSize(1);
  }

  @Test
  void noRequestIsOvertakenWhileNoneHasExpired() {
    Deque<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot oldest = queue.enter(Duration.ofSeconds(2), () -> false);
    AdmissionQueue.Slot newest = queue.enter(Duration.ofSeconds(2), () -> false);
    work(1400);
    running.poll().leave();
    work(0);
    assertThat(oldest).isCompletedWithValue(true);
    assertThat(newest).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void servesTheNewestOnceForEachExpiredRequest(boolean isSwept) {
    Deque<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot expired = queue.enter(Duration.ofSeconds(1), () -> false);
    List<AdmissionQueue.Slot> burst =
        Stream.generate(() -> queue.enter(DAY, () -> false)).limit(4).toList();
    work(1000);
    if (isSwept) {
      sweeps.remove().run();
      work(50);
    }
    running.poll().leave();
    running.poll().leave();
    work(0);
    assertThat(expired).isCompletedWithValue(false);
    assertThat(burst)
        .filteredOn(AdmissionQueueTest::runs)
        .containsExactly(burst.get(0), burst.get(3));
  }

  /**
   * Replaces each finished request with a new one, for a second in which the dispatcher is idle. Of
   * every ten requests, {@code late} succeed after their clients have given up.
   */
  private void finishForASecond(Deque<AdmissionQueue.Slot> slots, int late) {
    for (int i = 0; i < 4000; i++) {
      AdmissionQueue.Slot oldest = slots.remove();
      oldest.succeeded();
      oldest.leave();
      boolean isLate = i % 10 < late;
      slots.add(queue.enter(DAY, () -> isLate));
      work(i % 4 / 3);
    }
  }

  private void sweepAfter(Duration time) {
    work(time.toMillis());
    sweeps.remove().run();
    work(0);
  }

  @Test
  void runsFewRequestsWhileMostSucceedTooLateAlthoughTheCpuIsIdle() {
    finishForASecond(manyThatNeedNotWait(), 6);
    assertThat(queue.usedSlots()).isLessThan(AdmissionQueue.USUAL);
  }

  @Test
  void minorityOfImpatientClientsDelaysNoRequest() {
    finishForASecond(manyThatNeedNotWait(), 4);
    assertThat(queue.queued()).isZero();
  }

  @Test
  void congestedQueueSoonRefusesAWaitingClientButNotOneThatHasClosed() {
    finishForASecond(manyThatNeedNotWait(), 10);
    AdmissionQueue.Slot waiting = queue.enter(DAY, () -> false);
    AdmissionQueue.Slot closed = queue.enter(DAY, () -> true);
    sweepAfter(AdmissionQueue.CONGESTED_WAIT);
    assertThat(waiting).isNotDone();

    sweepAfter(Duration.ofMillis(1));
    assertThat(waiting).isCompletedWithValue(false);
    assertThat(closed).isNotDone();
  }

  @Test
  void congestedQueueKeepsItsOrderEvenAfterARequestHasExpired() {
    Deque<AdmissionQueue.Slot> slots = manyThatNeedNotWait();
    finishForASecond(slots, 10);
    AdmissionQueue.Slot expired = queue.enter(Duration.ofMillis(10), () -> true);
    sweepAfter(Duration.ofMillis(50));
    assertThat(expired).isCompletedWithValue(false);
    AdmissionQueue.Slot retry = queue.enter(DAY, () -> false);
    while (!retry.isDone()) {
      slots.remove().leave();
      work(0);
    }
    assertThat(slots).isNotEmpty().allMatch(AdmissionQueueTest::runs);
  }

  @Test
  void requestsThatNeverFinishDoNotKeepTheWindowSmall() {
    finishForASecond(manyThatNeedNotWait(), 10);
    assertThat(queue.queued()).isPositive();
    sweepAfter(CongestionWindow.MEMORY);
    assertThat(queue.queued()).isZero();
  }

  @Test
  void patientBurstAfterAStormIsNotRefusedEarly() {
    Deque<AdmissionQueue.Slot> storm = manyThatNeedNotWait();
    finishForASecond(storm, 10);
    storm.forEach(AdmissionQueue.Slot::leave);
    sweepAfter(CongestionWindow.MEMORY);

    List<AdmissionQueue.Slot> burst =
        Stream.generate(() -> queue.enter(DAY, () -> false)).limit(5000).toList();
    assertThat(queue.queued()).isPositive();
    sweepAfter(Duration.ofSeconds(1));
    assertThat(burst).noneMatch(slot -> slot.isDone() && !runs(slot));
  }

  @Test
  void clientsThatSendAndCloseOnAQuietNodeDoNotLimitALaterBurst() {
    for (int i = 0; i < 100; i++) {
      AdmissionQueue.Slot alone = queue.enter(DAY, () -> true);
      alone.succeeded();
      alone.leave();
    }
    assertThat(manyThatNeedNotWait()).allMatch(AdmissionQueueTest::runs);
  }

  @Test
  void requestCancelledWhileBeingAdmittedReleasesItsConcurrencySlot() {
    Deque<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot slot = queue.enter(DAY, () -> false);
    work(50);
    running.poll().leave(); // The queued request is admitted by the next dispatcher task.
    slot.leave();
    work(0);
    assertThat(runs(queue.enter(DAY, () -> false))).isTrue();
  }

  @Test
  void queuedRequestsAreAdmittedAfterCpuLoadDropsEvenIfNoNewRequestArrives() {
    fill();
    AdmissionQueue.Slot slot = queue.enter(DAY, () -> false);
    work(50);
    assertThat(slot).isNotDone();
    sweeps.remove().run();
    work(0);
    assertThat(runs(slot)).isTrue();
    sweeps.remove().run();
    assertThat(sweeps).as("sweeps scheduled for an empty queue").isEmpty();
  }

  @Test
  void refusesQueuedRequestAfterThreeQuartersOfItsTimeout() {
    fill();
    AdmissionQueue.Slot longWait = queue.enter(DAY, () -> false);
    AdmissionQueue.Slot shortWait = queue.enter(Duration.ofMillis(400), () -> false);
    work(300);
    sweeps.remove().run();
    assertThat(shortWait).isNotDone();
    work(50);
    sweeps.remove().run();
    assertThat(shortWait).isCompletedWithValue(false);
    shortWait.leave();
    work(50);
    assertThat(longWait).as("a refusal frees no slot for queued requests").isNotDone();
  }

  @Test
  void requestThatExpiresWhileItIsBeingAdmittedIsRefused() {
    Deque<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot slot = queue.enter(Duration.ofSeconds(2), () -> false);
    running.poll().leave();
    work(6000);
    assertThat(slot).isCompletedWithValue(false);
    assertThat(queue.usedSlots()).isEqualTo(running.size());
  }

  @Test
  void configuredMaximumCoversRequestsAndTheirExtraSlots() {
    AdmissionQueue small = new AdmissionQueue(tasks::add, sweeps::add, () -> now, () -> 0, 3);
    AdmissionQueue.Slot batch = small.enter(DAY, () -> false);
    assertThat(batch.tryAddSlot()).isTrue();
    assertThat(runs(small.enter(DAY, () -> false))).isTrue();
    assertThat(batch.tryAddSlot()).isFalse();
    List<AdmissionQueue.Slot> more =
        Stream.generate(() -> small.enter(DAY, () -> false)).limit(3).toList();
    work(0);
    assertThat(more).noneMatch(AdmissionQueue.Slot::isDone);
    batch.leave();
    work(0);
    assertThat(more).filteredOn(AdmissionQueueTest::runs).hasSize(2);
    assertThat(small.usedSlots()).isEqualTo(3);
  }
}
