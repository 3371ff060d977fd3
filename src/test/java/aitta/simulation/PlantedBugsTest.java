package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.simulation.bug.PlantedBug;
import aitta.simulation.check.Finding;
import aitta.simulation.scenario.Names;
import aitta.simulation.scenario.Schedule;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that the simulation's checks catch every {@link PlantedBug}. The default tier plants the
 * first bug that is declared for each check, and the extended tier plants the others.
 */
class PlantedBugsTest extends SimulationTestBase {
  private static final List<PlantedBug> ALL = List.of(PlantedBug.values());

  static Stream<PlantedBug> firstBugs() {
    return ALL.stream().filter(PlantedBugsTest::isFirstOfItsCheck);
  }

  static Stream<PlantedBug> otherBugs() {
    return ALL.stream().filter(bug -> !isFirstOfItsCheck(bug));
  }

  private static boolean isFirstOfItsCheck(PlantedBug bug) {
    return ALL.stream().limit(bug.ordinal()).noneMatch(earlier -> earlier.check == bug.check);
  }

  static Stream<String> schedules() {
    return ALL.stream().map(bug -> bug.schedule).distinct();
  }

  @ParameterizedTest
  @MethodSource("firstBugs")
  void checkCatchesItsFirstBug(PlantedBug bug) {
    assertCaught(bug);
  }

  @Tag("extended")
  @ParameterizedTest
  @MethodSource("otherBugs")
  void checkCatchesItsOtherBugs(PlantedBug bug) {
    assertCaught(bug);
  }

  @Tag("extended")
  @ParameterizedTest
  @MethodSource("schedules")
  void scheduleOfAPlantedBugPassesAllChecksWithoutTheBug(String schedule) {
    assertClean(Schedule.parse(schedule));
  }

  @Test
  void defaultTierPlantsOneBugPerCheckAndTheExtendedTierPlantsTheRest() {
    assertThat(firstBugs().map(bug -> bug.check))
        .doesNotHaveDuplicates()
        .containsAll(ALL.stream().map(bug -> bug.check).toList());
    assertThat(Stream.concat(firstBugs(), otherBugs())).containsExactlyInAnyOrderElementsOf(ALL);
  }

  private static void assertCaught(PlantedBug bug) {
    assertThat(Simulation.run(world, Schedule.parse(bug.schedule).plan(), bug).findings())
        .as(
            "findings of %s; if that schedule no longer shows the bug, find another with: LongRun search --bug %s",
            bug.schedule, Names.of(bug))
        .extracting(Finding::check)
        .contains(bug.check);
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
