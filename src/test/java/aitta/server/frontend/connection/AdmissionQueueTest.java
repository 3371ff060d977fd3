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
      new AdmissionQueue(tasks::add, sweeps::add, () -> now, LONGEST);

  private void work(long delayMillis) {
    now += TimeUnit.MILLISECONDS.toNanos(delayMillis);
    while (!tasks.isEmpty()) {
      tasks.poll().run();
    }
  }

  /** Admits requests up to the initial limit and returns their permits. The next one is queued. */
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
  void queuesNothingWhileCpuKeepsUp() {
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
  void lowersLimitWhenCpuFallsBehind() {
    Deque<AdmissionQueue.Permit> running = manyThatNeedNotWait();
    for (int i = 0; i < 1000; i++) {
      running.poll().leave();
      AdmissionQueue.Permit next = queue.enter();
      work(50);
      // The request was queued, so the limit has dropped. Abandon the request.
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
  void shortDelaysLowerLimitToUsualAndLongDelaysToMinimum() {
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
  void admitsBurstGradually() {
    fill();
    List<AdmissionQueue.Permit> crowd = Stream.generate(queue::enter).limit(100).toList();
    crowd.forEach(permit -> permit.thenRun(() -> now += TimeUnit.MILLISECONDS.toNanos(60)));
    work(0);
    assertThat(crowd).filteredOn(AdmissionQueueTest::runs).hasSize(1);
  }

  @Test
  void longQueueSwitchesToLifoWhenHeadIsAboutToExpire() {
    Deque<AdmissionQueue.Permit> running = fill();
    List<AdmissionQueue.Permit> crowd = waitFor(AdmissionQueue.USUAL + 3, Duration.ofMillis(900));
    running.poll().leave();
    work(500);
    assertThat(runs(crowd.get(0)))
        .as("the oldest request runs first while it has time left")
        .isTrue();
    work(101);
    crowd.get(crowd.size() - 1).leave();
    running.poll().leave();
    work(50);
    assertThat(crowd)
        .filteredOn(AdmissionQueueTest::runs)
        .containsExactly(crowd.get(0), crowd.get(crowd.size() - 2));
  }

  @Test
  void shortQueueStaysFifoEvenWhenLate() {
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
  void refusesAFewRequestsImmediatelyWhenOldestHasWaitedTooLong() {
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
    assertThat(queue.enter().isDone()).isFalse(); // The head of the queue is no longer late.
  }

  @Test
  void requestAbandonedDuringAdmissionFreesItsSlot() {
    Deque<AdmissionQueue.Permit> running = fill();
    AdmissionQueue.Permit permit = queue.enter();
    work(50);
    running.poll().leave(); // The queued request is admitted by the next dispatcher task.
    permit.leave();
    work(0);
    assertThat(runs(queue.enter())).isTrue();
  }

  @Test
  void queueDrainsAfterCpuRecoversWithoutNewTraffic() {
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
    AdmissionQueue.Permit patient = queue.enter();
    patient.refuseAfter(Duration.ofSeconds(45));
    AdmissionQueue.Permit hasty = queue.enter();
    hasty.refuseAfter(Duration.ofMillis(100));
    work(100);
    sweeps.remove().run();
    assertThat(hasty).isNotDone();
    work(50);
    sweeps.remove().run();
    assertThat(hasty).isCompletedWithValue(false);
    hasty.leave();
    work(50);
    assertThat(patient).as("a refusal frees no slot for queued requests").isNotDone();
  }

  @Test
  void refusedRequestsDetectThatCpuHasRecovered() {
    fill();
    AdmissionQueue.Permit first = queue.enter();
    work(1001);
    assertThat(queue.enter().join()).isFalse();
    work(0);
    assertThat(runs(first)).isTrue();
  }
}
