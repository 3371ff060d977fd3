package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.membership.Membership;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.Plan.Kind;
import aitta.simulation.scenario.WholeNodeScenarios;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Bounds the messages of a cluster without clients, before, while and after its nodes suspect each
 * other. Pekko's own heartbeats and gossip are only modelled, so they are not counted.
 */
class IdleTrafficTest extends SimulationTestBase {
  private static final int NODES = 6;
  private static final int LINKS = NODES * (NODES - 1);
  private static final int QUIET_SECONDS = 40;
  private static final int FAULT_SECONDS = 15;
  private static final int WINDOW_SECONDS = 10;

  private record Sent(long second, Object message) {}

  private final List<Sent> membership = new ArrayList<>();
  private final List<Sent> engines = new ArrayList<>();

  private Sent now(Object message) {
    return new Sent(world.timeline().now() / 1_000_000_000, message);
  }

  /** Returns the messages per link and second in the window that begins at a second of the run. */
  private static double rate(List<Sent> all, Class<?> type, int from) {
    long count =
        all.stream()
            .filter(sent -> sent.second() >= from && sent.second() < from + WINDOW_SECONDS)
            .filter(sent -> type.isInstance(sent.message()))
            .count();
    return (double) count / LINKS / WINDOW_SECONDS;
  }

  @ParameterizedTest
  @EnumSource(names = {"FREEZE", "ISOLATE"})
  void suspicionCausesBoundedTrafficThatEndsWithIt(Kind fault) {
    BugHooks counting =
        new BugHooks() {
          @Override
          public Object membershipMessage(Object message) {
            membership.add(now(message));
            return message;
          }
        };
    Plan plan = WholeNodeScenarios.idle(NODES, QUIET_SECONDS * 1000, fault, FAULT_SECONDS * 1000);
    Simulation.Result result =
        WholeNodeRun.run(world, plan, counting, (to, sent) -> engines.add(now(sent.message())));
    assertThat(result.findings()).isEmpty();

    for (int atRest : List.of(QUIET_SECONDS - WINDOW_SECONDS, 3 * QUIET_SECONDS - WINDOW_SECONDS)) {
      assertThat(rate(membership, Object.class, atRest)).isZero();
      assertThat(rate(engines, Object.class, atRest)).isLessThan(1);
    }
    assertThat(rate(membership, Object.class, QUIET_SECONDS + WINDOW_SECONDS)).isPositive();
    for (int from = QUIET_SECONDS; from < 2 * QUIET_SECONDS; from++) {
      // Each link carries a request and a response per round, and a full probe per search.
      assertThat(rate(membership, Object.class, from)).isLessThanOrEqualTo(4);
      assertThat(rate(membership, Membership.Probe.class, from)).isLessThanOrEqualTo(0.2);
      assertThat(rate(engines, Object.class, from)).isLessThan(2);
    }
  }
}
