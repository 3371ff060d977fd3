package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies that the simulation's checks catch every {@link PlantedBug}. */
class PlantedBugsTest extends SimulationTestBase {
  @ParameterizedTest
  @EnumSource
  void simulationDetectsEachDeliberatelyInjectedBug(PlantedBug bug) {
    Plan plan = Schedule.parse(bug.schedule).plan();
    assertThat(Simulation.run(world, plan, bug).findings())
        .as(
            "findings of %s; if that schedule no longer shows the bug, find another with: LongRun search --bug %s",
            bug.schedule, Names.of(bug))
        .extracting(Finding::check)
        .contains(bug.check);
    assertThat(Simulation.run(world, plan, BugHooks.NONE).findings())
        .as("findings of %s without the bug", bug.schedule)
        .isEmpty();
  }

  @Test
  void shrinkerReducesAFailingSimulationToAFewActions() {
    PlantedBug bug = PlantedBug.DROPPED_WRITE;
    Simulation.Result failed = Simulation.run(world, Schedule.parse(bug.schedule).plan(), bug);
    assertThat(failed.plan().actions()).hasSizeGreaterThan(5);
    Simulation.Result small = Shrinker.shrink(world, bug, failed);
    assertThat(small.plan().actions()).hasSizeLessThanOrEqualTo(5);
    assertThat(small.describe()).startsWith(Names.of(bug.check));
  }
}
