package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.fairness.Scheduler;
import aitta.core.fairness.Tenant;
import aitta.server.support.metrics.AdmissionRefusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests how the queue carries out the decisions of its {@link Scheduler}, with a manual clock and a
 * dispatcher that runs tasks only on demand.
 */
class AdmissionQueueTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Tenant SHOP = new Tenant("shop");

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> ticks = new ArrayDeque<>();
  private final List<String> refusals = new ArrayList<>();
  private long now;
  private long unseen;
  private boolean isSaturated;
  private final AdmissionQueue queue =
      new AdmissionQueue(
          new AdmissionQueue.Setup(
              tasks::add,
              () -> now,
              () -> unseen,
              () -> isSaturated,
              (tenant, cause) -> refusals.add(tenant + " " + cause),
              Integer.MAX_VALUE),
          ticks::add);

  private AdmissionQueue.Slot enter(Duration timeout) {
    return queue.enter(SHOP, 0, timeout, () -> false);
  }

  private void work(long delayMillis) {
    now += TimeUnit.MILLISECONDS.toNanos(delayMillis);
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void tickAfter(long millis) {
    work(millis);
    ticks.remove().run();
    work(0);
  }

  /** Occupies all seats, so that any further request has to wait. */
  private List<AdmissionQueue.Slot> fill() {
    List<AdmissionQueue.Slot> running =
        Stream.generate(() -> enter(DAY)).limit(Scheduler.MIN_SEATS).toList();
    assertThat(running).allMatch(slot -> slot.getNow(false));
    return running;
  }

  @Test
  void queuedRequestStartsOnTheDispatcherOnceAnotherHasLeft() {
    List<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot slot = enter(DAY);
    running.get(0).leave();
    assertThat(slot).isNotDone();
    work(7);
    assertThat(slot).isCompletedWithValue(true);
    int seats = Scheduler.MIN_SEATS;
    assertThat(queue.statistics())
        .isEqualTo(new AdmissionQueue.Statistics(seats, seats, 0, seats + 1, 7_000_000));
  }

  @Test
  void queuedRequestStartsOnceTheLoadDropsEvenIfNoRequestArrivesOrLeaves() {
    fill();
    AdmissionQueue.Slot slot = enter(DAY);
    isSaturated = true;
    tickAfter(20);
    assertThat(slot).isNotDone();
    isSaturated = false;
    tickAfter(20);
    assertThat(slot).isCompletedWithValue(true);
  }

  @Test
  void timerStopsWithTheLastRequestAndStartsWithTheNext() {
    enter(DAY).leave();
    tickAfter(20);
    assertThat(ticks).isEmpty();
    fill();
    assertThat(ticks).hasSize(1);
  }

  @Test
  void requestsThatCompleteAtOnceReachTheLimitOfASaturatedNode() {
    isSaturated = true;
    for (int i = 0; i < Scheduler.MIN_SEATS; i++) {
      enter(DAY).leave();
    }
    AdmissionQueue.Slot slot = enter(DAY);
    assertThat(slot).isNotDone();
    work(0);
    assertThat(slot).isCompletedWithValue(true);
  }

  @Test
  void requestWithoutDataWaitsOnlyBehindOthersOfItsKindAndIsNotCountedAsRefused() {
    fill();
    assertThat(queue.enterWithoutData(SHOP)).isNull();
    isSaturated = true;
    enter(DAY);
    List<AdmissionQueue.Slot> pings =
        Stream.generate(() -> queue.enterWithoutData(SHOP)).limit(1000).toList();
    assertThat(pings.get(0)).isCompletedWithValue(true);
    assertThat(pings.get(999)).isNotDone();
    assertThat(queue.enterWithoutData(new Tenant("bank"))).isCompletedWithValue(true);
    tickAfter(1000);
    assertThat(pings).allMatch(AdmissionQueue.Slot::isDone);
    assertThat(refusals).isEmpty();
  }

  @Test
  void largeRequestKeepsHalfOfItsTimeoutToComplete() {
    isSaturated = true;
    fill();
    AdmissionQueue.Slot large = queue.enter(SHOP, 1 << 20, Duration.ofSeconds(2), () -> false);
    tickAfter(1000);
    assertThat(large).isNotDone();
    tickAfter(1);
    assertThat(large).isCompletedWithValue(false);
  }

  @Test
  void refusesQueuedRequestAfterThreeQuartersOfItsTimeout() {
    isSaturated = true;
    fill();
    AdmissionQueue.Slot longWait = enter(DAY);
    AdmissionQueue.Slot shortWait = enter(Duration.ofMillis(400));
    tickAfter(300);
    assertThat(shortWait).isNotDone();
    tickAfter(1);
    assertThat(shortWait).isCompletedWithValue(false);
    assertThat(shortWait.refusal()).isEqualTo(AdmissionRefusal.TIMEOUT);
    shortWait.leave();
    work(0);
    assertThat(longWait).as("a refusal frees no seat").isNotDone();
    assertThat(refusals).containsExactly("shop TIMEOUT");
  }

  @Test
  void requestThatExpiresWhileItIsBeingAdmittedIsRefused() {
    List<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot slot = enter(Duration.ofSeconds(2));
    running.get(0).leave();
    work(6000);
    assertThat(slot).isCompletedWithValue(false);
    assertThat(queue.usedSlots()).isEqualTo(running.size() - 1);
  }

  @Test
  void requestWithdrawnWhileItIsBeingAdmittedReleasesItsSeat() {
    List<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot slot = enter(DAY);
    running.get(0).leave();
    slot.withdraw();
    work(0);
    assertThat(slot).isCompletedWithValue(false);
    assertThat(enter(DAY)).isCompletedWithValue(true);
    assertThat(refusals).containsExactly("shop CLOSED");
  }

  @Test
  void runningRequestCannotBeWithdrawn() {
    enter(DAY).withdraw();
    assertThat(queue.usedSlots()).isEqualTo(1);
    assertThat(refusals).isEmpty();
  }

  @Test
  void requestWhoseTimeAPauseHasUsedUpIsRefusedOnEntry() {
    unseen = DAY.toNanos();
    assertThat(enter(DAY)).isCompletedWithValue(false);
    assertThat(queue.queued() + queue.usedSlots()).isZero();
    assertThat(refusals).containsExactly("shop PAUSE");
  }

  @Test
  void clientsThatCloseWhileTheyAreQueuedMakeTheirTenantImpatient() {
    isSaturated = true;
    fill();
    List<AdmissionQueue.Slot> closing = Stream.generate(() -> enter(DAY)).limit(16).toList();
    AdmissionQueue.Slot waiting = enter(DAY);
    tickAfter(500);
    assertThat(waiting).isNotDone();
    closing.forEach(AdmissionQueue.Slot::withdraw);
    tickAfter(20);
    assertThat(waiting).isCompletedWithValue(false);
    assertThat(waiting.refusal()).isEqualTo(AdmissionRefusal.IMPATIENT);
  }

  @Test
  void uploadAndBatchKeepTheirPositionButThePageOfAStreamDoesNot() {
    AdmissionQueue.Slot first = enter(DAY);
    first.leave();
    List<AdmissionQueue.Slot> running = fill();
    AdmissionQueue.Slot later = enter(DAY);
    AdmissionQueue.Slot page = first.forPage(0, DAY);
    List<AdmissionQueue.Slot> slots =
        List.of(first.resume(0, 0), first.forPart(0, DAY), later, page);
    for (int i = 0; i < slots.size(); i++) {
      assertThat(slots.get(i)).isNotDone();
      running.get(i).leave();
      work(0);
      assertThat(slots.get(i)).isCompletedWithValue(true);
    }
  }
}
