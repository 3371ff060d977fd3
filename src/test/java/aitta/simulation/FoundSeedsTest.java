package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Repeats runs that once found a bug. If the plan of a seed has changed since, only the flaw with a
 * similar name shows that the simulation would still find the bug.
 */
class FoundSeedsTest extends SimulationTestBase {
  static List<Finding> findings() {
    return Finding.all();
  }

  @ParameterizedTest
  @MethodSource("findings")
  void findsNothingAnyMore(Finding old) {
    Simulation.Result result = Simulation.run(world, old.schedule().plan(), Flaw.NONE);
    assertThat(result.wrong()).as(() -> old.what() + ": " + result.describe()).isEmpty();
  }
}
