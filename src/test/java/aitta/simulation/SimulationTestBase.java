package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.simulation.bug.BugHooks;
import aitta.simulation.runtime.World;
import aitta.simulation.scenario.Schedule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** The base class of tests that run simulations sequentially in one shared {@link World}. */
abstract class SimulationTestBase {
  static World world;
  private static Runnable restoreLogging;

  @BeforeAll
  static void makeWorld() {
    restoreLogging = LogSilencer.logs();
    world = new World();
  }

  @AfterAll
  static void closeWorld() {
    world.close();
    restoreLogging.run();
  }

  /**
   * Runs a schedule. If a check fails, fails the test with the trace of the smallest plan that
   * still fails that check.
   */
  static void assertClean(Schedule schedule) {
    Simulation.Result result = Simulation.run(world, schedule.plan(), BugHooks.NONE);
    assertThat(result.findings())
        .withFailMessage(
            () -> schedule + " " + Shrinker.shrink(world, BugHooks.NONE, result).describe())
        .isEmpty();
  }
}
