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

/** Tests admission control with a manual clock and a dispatcher that runs tasks only on demand. */
class AdmissionQueueTest {
  private static final long LONGEST = TimeUnit.SECONDS.toNanos(1);

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> sweeps = new ArrayDeque<>();
  private long now;
  private final AdmissionQueue queue =
      new AdmissionQueue(tasks::add, sweeps::add, () -> now, LONGEST, Integer.MAX_VALUE);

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
      running.add(queue.enter());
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
        new ArrayList<>(List.of(queue.enter(), queue.enter(), queue.enter()));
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
      running.add(queue.enter());
      work(1);
    }
    return running;
  }

  @Test
  void lowersTheConcurrencyLimitWhenTheCpuIsSaturated() {
    Deque<AdmissionQueue.Slot> running = manyThatNeedNotWait();
    for (int i = 0; i < 1000; i++) {
      running.poll().leave();
      AdmissionQueue.Slot next = queue.enter();
      work(50);
      // If the request is still queued, the concurrency limit has dropped. Abandon the request and
      // stop.
      if (next.complete(false)) {
        break;
      }
      running.add(next);
    }
    assertThat(queue.enter().isDone()).isFalse();
    running.forEach(AdmissionQueue.Slot::leave);
    work(0);
    assertThat(runs(queue.enter())).isTrue();
  }

  @Test
  void concurrencyLimitDropsFurtherWhenThreadPoolSchedulingDelayIsLonger() {
    Deque<AdmissionQueue.Slot> running = manyThatNeedNotWait();
    for (int i = 0; i < 2000; i++) {
      running.add(queue.enter());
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
    List<AdmissionQueue.Slot> burst = Stream.generate(queue::enter).limit(100).toList();
    burst.forEach(slot -> slot.thenRun(() -> now += TimeUnit.MILLISECONDS.toNanos(60)));
    work(0);
    assertThat(burst).filteredOn(AdmissionQueueTest::runs).hasSize(1);
  }

  @Test
  void longQueueSwitchesToLifoWhenTheOldestRequestIsAboutToTimeOut() {
    Deque<AdmissionQueue.Slot> running = fill();
    List<AdmissionQueue.Slot> burst = waitFor(AdmissionQueue.USUAL + 3, Duration.ofMillis(900));
    running.poll().leave();
    work(500);
    assertThat(runs(burst.get(0)))
        .as("the oldest request runs first while it has time left")
        .isTrue();
    work(101);
    burst.get(burst.size() - 1).leave();
    running.poll().leave();
    work(50);
    assertThat(burst)
        .filteredOn(AdmissionQueueTest::runs)
        .containsExactly(burst.get(0), burst.get(burst.size() - 2));
  }

  @Test
  void shortQueueStaysFifoWhenTheOldestRequestIsAboutToTimeOut() {
    Deque<AdmissionQueue.Slot> running = fill();
    List<AdmissionQueue.Slot> few = waitFor(AdmissionQueue.USUAL, Duration.ofMillis(900));
    work(800);
    running.poll().leave();
    work(50);
    assertThat(few).filteredOn(AdmissionQueueTest::runs).containsExactly(few.get(0));
  }

  private List<AdmissionQueue.Slot> waitFor(int count, Duration maxWait) {
    List<AdmissionQueue.Slot> slots = Stream.generate(queue::enter).limit(count).toList();
    slots.forEach(slot -> slot.refuseAfter(maxWait));
    return slots;
  }

  @Test
  void someNewRequestsAreShedImmediatelyWhenTheOldestQueuedRequestHasWaitedTooLong() {
    Deque<AdmissionQueue.Slot> running = fill();
    queue.enter();
    work(1001);
    List<AdmissionQueue.Slot> refused = new ArrayList<>();
    for (int i = 0; i < AdmissionQueue.LEAST / 4; i++) {
      refused.add(queue.enter());
    }
    assertThat(refused).allMatch(slot -> slot.isDone() && !slot.join());
    assertThat(queue.enter().isDone()).isFalse();
    refused.get(0).leave();
    assertThat(queue.enter().isDone()).isTrue();
    running.poll().leave();
    running.poll().leave();
    work(50);
    // The oldest queued request has now waited only briefly.
    assertThat(queue.enter().isDone()).isFalse();
  }

  @Test
  void requestCancelledWhileBeingAdmittedReleasesItsConcurrencySlot() {
    Deque<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot slot = queue.enter();
    work(50);
    running.poll().leave(); // The queued request is admitted by the next dispatcher task.
    slot.leave();
    work(0);
    assertThat(runs(queue.enter())).isTrue();
  }

  @Test
  void queuedRequestsAreAdmittedAfterCpuLoadDropsEvenIfNoNewRequestArrives() {
    fill();
    AdmissionQueue.Slot slot = queue.enter();
    work(50);
    assertThat(slot).isNotDone();
    sweeps.remove().run();
    work(0);
    assertThat(runs(slot)).isTrue();
    sweeps.remove().run();
    assertThat(sweeps).as("sweeps scheduled for an empty queue").isEmpty();
  }

  @Test
  void refusesQueuedRequestAfterItsMaximumWait() {
    fill();
    AdmissionQueue.Slot longWait = queue.enter();
    longWait.refuseAfter(Duration.ofSeconds(45));
    AdmissionQueue.Slot shortWait = queue.enter();
    shortWait.refuseAfter(Duration.ofMillis(100));
    work(100);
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
  void sheddingARequestMakesTheQueueRecheckWhetherTheCpuIsStillSaturated() {
    fill();
    AdmissionQueue.Slot first = queue.enter();
    work(1001);
    assertThat(queue.enter().join()).isFalse();
    work(0);
    assertThat(runs(first)).isTrue();
  }

  @Test
  void configuredMaximumCoversRequestsAndTheirExtraSlots() {
    AdmissionQueue small = new AdmissionQueue(tasks::add, sweeps::add, () -> now, LONGEST, 3);
    AdmissionQueue.Slot batch = small.enter();
    assertThat(batch.tryAddSlot()).isTrue();
    assertThat(runs(small.enter())).isTrue();
    assertThat(batch.tryAddSlot()).isFalse();
    List<AdmissionQueue.Slot> more = Stream.generate(small::enter).limit(3).toList();
    work(0);
    assertThat(more).noneMatch(AdmissionQueue.Slot::isDone);
    batch.leave();
    work(0);
    assertThat(more).filteredOn(AdmissionQueueTest::runs).hasSize(2);
    assertThat(small.usedSlots()).isEqualTo(3);
  }
}
