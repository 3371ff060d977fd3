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
   * Admits as many requests as the initial concurrency limit allows, and returns their permits. Any
   * further request has to wait in the queue.
   */
  private Deque<AdmissionQueue.Permit> fill() {
    Deque<AdmissionQueue.Permit> running = new ArrayDeque<>();
    for (int i = 0; i < AdmissionQueue.LEAST; i++) {
      running.add(queue.enter());
    }
    assertThat(running).allMatch(AdmissionQueueTest::runs);
    return running;
  }

  private static boolean runs(AdmissionQueue.Permit permit) {
    return permit.isDone() && !permit.isCompletedExceptionally() && permit.join();
  }

  @Test
  void admitsInFifoOrderWhenCpuIsSaturated() {
    Deque<AdmissionQueue.Permit> running = fill();
    List<AdmissionQueue.Permit> permits =
        new ArrayList<>(List.of(queue.enter(), queue.enter(), queue.enter()));
    work(50);
    assertThat(permits).noneMatch(AdmissionQueue.Permit::isDone);
    running.poll().leave();
    work(0);
    assertThat(runs(permits.get(0))).isTrue();
    permits.get(1).leave();
    running.poll().leave();
    work(0);
    assertThat(runs(permits.get(2))).isTrue();
  }

  @Test
  void admitsEveryRequestImmediatelyWhileTheCpuHasCapacity() {
    assertThat(manyThatNeedNotWait()).allMatch(AdmissionQueueTest::runs);
  }

  private Deque<AdmissionQueue.Permit> manyThatNeedNotWait() {
    Deque<AdmissionQueue.Permit> running = fill();
    for (int i = 0; i < 1000; i++) {
      running.add(queue.enter());
      work(1);
    }
    return running;
  }

  @Test
  void lowersTheConcurrencyLimitWhenTheCpuIsSaturated() {
    Deque<AdmissionQueue.Permit> running = manyThatNeedNotWait();
    for (int i = 0; i < 1000; i++) {
      running.poll().leave();
      AdmissionQueue.Permit next = queue.enter();
      work(50);
      // If the request is still queued, the concurrency limit has dropped. Abandon the request and
      // stop.
      if (next.complete(false)) {
        break;
      }
      running.add(next);
    }
    assertThat(queue.enter().isDone()).isFalse();
    running.forEach(AdmissionQueue.Permit::leave);
    work(0);
    assertThat(runs(queue.enter())).isTrue();
  }

  @Test
  void concurrencyLimitDropsFurtherWhenThreadPoolSchedulingDelayIsLonger() {
    Deque<AdmissionQueue.Permit> running = manyThatNeedNotWait();
    for (int i = 0; i < 2000; i++) {
      running.add(queue.enter());
    }
    assertThat(runAfterMany(running, 10)).isEqualTo(AdmissionQueue.USUAL);
    assertThat(runAfterMany(running, 100)).isEqualTo(AdmissionQueue.LEAST);
  }

  /**
   * Completes many requests at the given dispatcher delay, and returns how many are then running.
   */
  private long runAfterMany(Deque<AdmissionQueue.Permit> permits, long delayMillis) {
    for (int i = 0; i < 1200; i++) {
      permits.poll().leave();
      sweeps.remove().run();
      work(delayMillis);
    }
    return permits.stream().filter(AdmissionQueueTest::runs).count();
  }

  @Test
  void burstOfCpuIntensiveRequestsIsNotAdmittedAllAtOnce() {
    fill();
    List<AdmissionQueue.Permit> burst = Stream.generate(queue::enter).limit(100).toList();
    burst.forEach(permit -> permit.thenRun(() -> now += TimeUnit.MILLISECONDS.toNanos(60)));
    work(0);
    assertThat(burst).filteredOn(AdmissionQueueTest::runs).hasSize(1);
  }

  @Test
  void longQueueSwitchesToLifoWhenTheOldestRequestIsAboutToTimeOut() {
    Deque<AdmissionQueue.Permit> running = fill();
    List<AdmissionQueue.Permit> burst = waitFor(AdmissionQueue.USUAL + 3, Duration.ofMillis(900));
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
    Deque<AdmissionQueue.Permit> running = fill();
    List<AdmissionQueue.Permit> few = waitFor(AdmissionQueue.USUAL, Duration.ofMillis(900));
    work(800);
    running.poll().leave();
    work(50);
    assertThat(few).filteredOn(AdmissionQueueTest::runs).containsExactly(few.get(0));
  }

  private List<AdmissionQueue.Permit> waitFor(int count, Duration maxWait) {
    List<AdmissionQueue.Permit> permits = Stream.generate(queue::enter).limit(count).toList();
    permits.forEach(permit -> permit.refuseAfter(maxWait));
    return permits;
  }

  @Test
  void someNewRequestsAreShedImmediatelyWhenTheOldestQueuedRequestHasWaitedTooLong() {
    Deque<AdmissionQueue.Permit> running = fill();
    queue.enter();
    work(1001);
    List<AdmissionQueue.Permit> refused = new ArrayList<>();
    for (int i = 0; i < AdmissionQueue.LEAST / 4; i++) {
      refused.add(queue.enter());
    }
    assertThat(refused).allMatch(permit -> permit.isDone() && !permit.join());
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
    Deque<AdmissionQueue.Permit> running = fill();
    AdmissionQueue.Permit permit = queue.enter();
    work(50);
    running.poll().leave(); // The queued request is admitted by the next dispatcher task.
    permit.leave();
    work(0);
    assertThat(runs(queue.enter())).isTrue();
  }

  @Test
  void queuedRequestsAreAdmittedAfterCpuLoadDropsEvenIfNoNewRequestArrives() {
    fill();
    AdmissionQueue.Permit permit = queue.enter();
    work(50);
    assertThat(permit).isNotDone();
    sweeps.remove().run();
    work(0);
    assertThat(runs(permit)).isTrue();
    sweeps.remove().run();
    assertThat(sweeps).as("sweeps scheduled for an empty queue").isEmpty();
  }

  @Test
  void refusesQueuedRequestAfterItsMaximumWait() {
    fill();
    AdmissionQueue.Permit longWait = queue.enter();
    longWait.refuseAfter(Duration.ofSeconds(45));
    AdmissionQueue.Permit shortWait = queue.enter();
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
    AdmissionQueue.Permit first = queue.enter();
    work(1001);
    assertThat(queue.enter().join()).isFalse();
    work(0);
    assertThat(runs(first)).isTrue();
  }

  @Test
  void configuredMaximumCoversRequestsAndTheirExtraSlots() {
    AdmissionQueue small = new AdmissionQueue(tasks::add, sweeps::add, () -> now, LONGEST, 3);
    AdmissionQueue.Permit batch = small.enter();
    assertThat(batch.tryAddSlot()).isTrue();
    assertThat(runs(small.enter())).isTrue();
    assertThat(batch.tryAddSlot()).isFalse();
    List<AdmissionQueue.Permit> more = Stream.generate(small::enter).limit(3).toList();
    work(0);
    assertThat(more).noneMatch(AdmissionQueue.Permit::isDone);
    batch.leave();
    work(0);
    assertThat(more).filteredOn(AdmissionQueueTest::runs).hasSize(2);
    assertThat(small.usedSlots()).isEqualTo(3);
  }
}
