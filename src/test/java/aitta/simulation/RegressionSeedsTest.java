package aitta.simulation;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Repeats the simulation runs that once found a bug. Any change of timing can alter what a seed
 * runs, so passing this test does not show that the simulation would find the bug again. Only a
 * {@link aitta.simulation.bug.PlantedBug} proves that.
 */
@Tag("extended")
class RegressionSeedsTest extends SimulationTestBase {
  static List<RegressionSeed> seeds() {
    return RegressionSeed.all();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void simulationSeedThatOnceExposedABugNowPassesAllChecks(RegressionSeed seed) {
    assertClean(seed.schedule());
  }
}
