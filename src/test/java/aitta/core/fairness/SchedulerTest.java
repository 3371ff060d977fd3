package aitta.core.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.fairness.ModelNode.Clients;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchedulerTest {
  private static final int MEGABYTE = 1_000_000;

  @Nested
  class WithModelledClients {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration RUN = Duration.ofSeconds(10);
    private static final int RUN_CAPACITY = 10 * ModelNode.CAPACITY;
    private static final Duration IN_TIME = Duration.ofMillis(300);
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final ModelNode node = new ModelNode();

    private Clients quietTenant() {
      Clients quiet = node.clients("quiet").atRate(33);
      node.run(SECOND);
      return quiet;
    }

    private void assertUnharmed(Clients quiet) {
      assertThat(quiet.refused).isZero();
      assertThat(quiet.served()).isGreaterThan(320);
      assertThat(quiet.slowest()).isLessThan(IN_TIME);
    }

    @ParameterizedTest
    @CsvSource({"5000, 0, 19000", "100, 1000000, 450", "100, 16000000, 25"})
    void greedyWriterKeepsTheNodeBusyButNeverHoldsUpAQuietTenant(
        int connections, int bytes, int served) {
      Clients quiet = quietTenant();
      Clients greedy = node.clients("greedy").sending(bytes).on(connections);
      node.run(RUN);
      assertThat(greedy.served()).isGreaterThan(served);
      assertThat(quiet.refused).isZero();
      // The model runs a request in ten tasks, and the quiet tenant waits for about one request.
      assertThat(quiet.slowest()).isLessThan(bytes > MEGABYTE ? SECOND : IN_TIME);
    }

    @Test
    void largeResponsesCountOnceTheyHaveBeenSeen() {
      Clients quiet = quietTenant();
      Clients greedy = node.clients("greedy").receiving(MEGABYTE).on(300);
      node.run(SECOND.multipliedBy(2));
      assertThat(quiet.refused).isZero();
      node.run(RUN);
      assertUnharmed(quiet);
      assertThat(greedy.served()).isGreaterThan(450);
    }

    @ParameterizedTest
    @CsvSource({"40, 0", "20, 1000000"})
    void manySmallGreedyTenantsCountLikeOneLargeOne(int tenants, int bytes) {
      Clients quiet = quietTenant();
      IntStream.range(0, tenants).forEach(i -> node.clients("greedy" + i).sending(bytes).on(20));
      node.run(SECOND);
      assertThat(quiet.refused).isZero();
      node.run(RUN);
      assertUnharmed(quiet);
    }

    @Test
    void greedyTenantsGetEqualSharesWhateverTheirConnections() {
      Clients few = node.clients("few").on(100);
      Clients many = node.clients("many").on(1000);
      node.run(RUN);
      assertThat(few.served()).isBetween(RUN_CAPACITY * 45 / 100, RUN_CAPACITY * 55 / 100);
      assertThat(few.served() + many.served()).isGreaterThan(RUN_CAPACITY * 99 / 100);
    }

    @Test
    void requestsThatWaitForDistantOwnersFillTheCpuInsteadOfTheLimit() {
      Clients distant = node.clients("distant").withOwnersAt(Duration.ofMillis(150)).on(1000);
      node.run(RUN);
      assertThat(distant.refused).isZero();
      assertThat(distant.served()).isGreaterThan(RUN_CAPACITY * 3 / 4);
    }

    @Test
    void requestsThatWaitForADeadOwnerLeaveSlotsToOtherTenants() {
      Clients quiet = quietTenant();
      node.clients("stuck").withOwnersAt(Duration.ofHours(1)).on(2000);
      node.run(RUN);
      assertUnharmed(quiet);
    }

    @Test
    void requestsThatWaitForADeadOwnerDoNotStopTheOtherRequestsOfTheirTenant() {
      node.clients("shop").withOwnersAt(Duration.ofHours(1)).on(500);
      node.run(SECOND);
      Clients healthy = node.clients("shop").atRate(33);
      node.run(RUN);
      assertUnharmed(healthy);
    }

    @Test
    void patientClientsAreNotRefusedWhileTheyCanStartInTime() {
      Clients patient = node.clients("patient").on(ModelNode.CAPACITY);
      node.run(RUN);
      assertThat(patient.refused).isZero();
    }

    @Test
    void minorityOfImpatientClientsCausesNoRefusal() {
      Clients patient = node.clients("shop").on(1500);
      Clients impatient = node.clients("shop").givingUpAfter(TIMEOUT).atRate(200);
      node.run(RUN);
      assertThat(impatient.abandoned).isPositive();
      assertThat(patient.refused).isZero();
    }

    @Test
    void stormOfImpatientClientsIsMostlyServedAndHarmsNoOtherTenant() {
      Clients quiet = quietTenant();
      Clients storm = node.clients("storm").givingUpAfter(TIMEOUT).atRate(3 * ModelNode.CAPACITY);
      node.run(RUN);
      assertUnharmed(quiet);
      assertThat(storm.served()).isGreaterThan(RUN_CAPACITY / 2);
    }

    @Test
    void stormIsServedAlthoughItWaitsAtALeaderThatReportsNoLoad() {
      node.hideSaturation();
      Clients storm = node.clients("storm").givingUpAfter(TIMEOUT).atRate(3 * ModelNode.CAPACITY);
      node.run(RUN);
      assertThat(storm.served()).isGreaterThan(RUN_CAPACITY / 2);
    }

    @Test
    void impatientClientsRecoverAfterAStall() {
      Clients steady =
          node.clients("steady").givingUpAfter(TIMEOUT).atRate(ModelNode.CAPACITY * 9 / 10);
      node.run(SECOND);
      node.stall(SECOND.multipliedBy(3));
      node.run(SECOND.multipliedBy(3 + 2));
      node.run(RUN);
      assertThat(steady.refused + steady.abandoned).isZero();
    }
  }

  @Nested
  class StepByStep {
    private static final Tenant A = new Tenant("a");
    private static final Tenant B = new Tenant("b");
    private static final long NEVER = Long.MAX_VALUE / 2;

    private Scheduler<String> scheduler = new Scheduler<>(1);
    private long now;

    private Scheduler.Ticket<String> enqueue(String name, Tenant tenant) {
      return scheduler.enqueue(name, tenant, 0, null, now, NEVER);
    }

    private List<String> tick(Duration time) {
      now += time.toNanos();
      return scheduler.tick(now, false, name -> !name.equals("closed")).stream()
          .map(Scheduler.Ticket::request)
          .toList();
    }

    private List<String> runAll() {
      List<String> order = new ArrayList<>();
      for (var ticket = scheduler.next(); ticket != null; ticket = scheduler.next()) {
        order.add(ticket.request());
        scheduler.finish(ticket, 0);
      }
      return order;
    }

    private void abandonMany(Tenant tenant, Duration after) {
      for (int i = 0; i < 16; i++) {
        Scheduler.Ticket<String> ticket = enqueue("abandoned", tenant);
        scheduler.onAbandoned(ticket, now + after.toNanos());
        scheduler.finish(ticket, 0);
      }
    }

    @Test
    void admittedWorkContinuesBeforeLaterRequestsOfItsTenant() {
      Scheduler.Ticket<String> batch = enqueue("batch", A);
      enqueue("later", A);
      assertThat(scheduler.next()).isSameAs(batch);
      scheduler.enqueue("first part", A, 0, batch, now, NEVER);
      scheduler.enqueue("second part", A, 0, batch, now, NEVER);
      scheduler.finish(batch, 0);
      assertThat(runAll()).containsExactly("first part", "second part", "later");
    }

    @Test
    void freeSlotGoesToTheTenantThatHasUsedLess() {
      Scheduler.Ticket<String> running = enqueue("running", A);
      scheduler.next();
      enqueue("a", A);
      enqueue("b", B);
      tick(Scheduler.TICK);
      scheduler.finish(running, 0);
      assertThat(runAll()).containsExactly("b", "a");
    }

    @Test
    void onlyAnImpatientTenantIsRefusedEarlyAndOnlyForAWhile() {
      abandonMany(A, Duration.ofMillis(500));
      enqueue("a", A);
      enqueue("closed", A);
      enqueue("b", B);
      assertThat(tick(Scheduler.IMPATIENT_WAIT)).isEmpty();
      assertThat(tick(Duration.ofNanos(1))).containsExactly("a");

      tick(Scheduler.IMPATIENT_FOR.plusSeconds(1));
      enqueue("patient", A);
      assertThat(tick(Duration.ofSeconds(1))).isEmpty();
    }

    @Test
    void clientsThatSendAndCloseAtOnceAreNotImpatient() {
      abandonMany(A, Duration.ofMillis(1));
      enqueue("a", A);
      assertThat(tick(Duration.ofSeconds(1))).isEmpty();
    }

    @Test
    void limitShrinksAlthoughLargeRequestsAlwaysExceedIt() {
      scheduler = new Scheduler<>(10_000);
      Deque<Scheduler.Ticket<String>> running = new ArrayDeque<>();
      for (int i = 0; i < 200; i++) {
        scheduler.enqueue("large", A, MEGABYTE, null, now, NEVER);
      }
      for (int i = 0; i < 100; i++) {
        if (!running.isEmpty()) {
          scheduler.finish(running.remove(), 0);
        }
        Stream.generate(scheduler::next).takeWhile(Objects::nonNull).forEach(running::add);
        scheduler.tick(now, /* isSaturated= */ i >= 20, any -> true);
        assertThat(running).hasSizeGreaterThan(i == 20 ? 2 : 0);
      }
      assertThat(running).hasSize(1);
    }

    @Test
    void idlePeriodLeavesNoLimitThatWouldAdmitAFloodAtOnce() {
      scheduler = new Scheduler<>(10_000);
      List<Scheduler.Ticket<String>> burst =
          IntStream.range(0, 1000).mapToObj(i -> enqueue("burst", A)).toList();
      while (scheduler.queued() > 0) {
        if (scheduler.next() == null) {
          tick(Scheduler.TICK);
        }
      }
      burst.forEach(ticket -> scheduler.finish(ticket, 0));
      burst.forEach(ticket -> scheduler.finish(ticket, 0));
      assertThat(scheduler.seats()).isZero();

      for (int i = 0; i < 200; i++) {
        tick(Scheduler.TICK);
      }
      assertThat(scheduler.isIdle()).isTrue();
      assertThat(scheduler.limit()).isEqualTo(Scheduler.MIN_SEATS);
    }
  }
}
