package aitta.simulation;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Repeats the runs that once found a bug. Any change of timing can alter what a seed runs, so only
 * a {@link PlantedBug} proves that the simulation would find that bug again.
 */
class RegressionSeedsTest extends SimulationTestBase {
  static List<RegressionSeed> seeds() {
    return RegressionSeed.all();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void scheduleThatOnceFoundABugPassesAllChecks(RegressionSeed seed) {
    assertClean(seed.schedule());
  }
}
