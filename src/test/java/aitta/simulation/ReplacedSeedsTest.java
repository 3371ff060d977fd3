package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.membership.Membership;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.WholeNodeScenarios;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts seeds with empty disks at different times between two searches of a surviving member. */
class ReplacedSeedsTest extends SimulationTestBase {
  @ParameterizedTest
  @ValueSource(longs = {6_000, 7_500, 9_000})
  void seedsThatOnlyHearAMemberCreateNoSecondRing(long downMillis) {
    Set<String> rings = new HashSet<>();
    BugHooks recording =
        new BugHooks() {
          @Override
          public Object membershipMessage(Object message) {
            if (message instanceof Membership.StatusResponse response
                && response.from().hasRing()) {
              rings.add(response.from().ring());
            }
            return message;
          }
        };
    Plan plan = WholeNodeScenarios.seedsReplacedBehindOneWayLinks(downMillis);

    assertThat(WholeNodeRun.run(world, plan, recording).findings()).isEmpty();
    assertThat(rings).hasSize(1);
  }
}
