package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.simulation.bug.BugHooks;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.fault.DecisionTrigger;
import aitta.simulation.fault.SimulatedFaults;
import aitta.simulation.runtime.World;
import aitta.simulation.scenario.Plan;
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

  /**
   * Starts the nodes of a plan on a faultless network, for a test that sends its own requests. The
   * test must {@link #stop} the cluster.
   */
  static SimulatedCluster start(Plan plan, BugHooks hooks) {
    SimulatedCluster cluster = new SimulatedCluster(world, plan, hooks);
    cluster.setTrigger(new DecisionTrigger(cluster, new SimulatedFaults(cluster), action -> {}));
    cluster.network().disturb(0, 0, 0, 1);
    cluster.nodes().forEach(SimulatedNode::start);
    return cluster;
  }

  /** Lets simulated time pass. */
  static void run(long millis) {
    world.timeline().runUntil(world.timeline().now() + millis * 1_000_000);
  }

  static void stop(SimulatedCluster cluster) {
    cluster.nodes().forEach(SimulatedNode::crash);
    world.timeline().reset();
  }
}
