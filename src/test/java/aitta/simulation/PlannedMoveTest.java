package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.request.RequestExecutor;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.fault.DecisionTrigger;
import aitta.simulation.fault.SimulatedFaults;
import aitta.simulation.scenario.Layout;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a change of owners fails no request (guarantees 15 and 16), in simulated time. */
class PlannedMoveTest extends SimulationTestBase {
  private static final Key EVENTUAL = Key.of("plain", "key");
  private static final Key STRONG = StrongScenarios.objects(EVENTUAL).get(0);
  private final List<Outcome> outcomes = new ArrayList<>();
  private SimulatedCluster cluster;
  private int sent;

  @AfterEach
  void stopCluster() {
    stop(cluster);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void noRequestFailsWhileTheLeaderOfABusyRangeIsReplaced(long seed) {
    start(seed);
    SimulatedNode leader = cluster.ownersOf(EVENTUAL).get(0);
    List<SimulatedNode> staying =
        cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();

    // With slow disks, the leader always has an entry in flight.
    cluster.nodes().forEach(node -> node.process().slowDownDisk(30, 60_000));
    for (int i = 0; i < 50; i++) {
      send(staying.get(i % 3));
    }
    assertThat(leader.process().leads(EVENTUAL.range(SimulatedCluster.RANGES))).isTrue();

    leader.register().change(ring -> ring.withLeaving(leader.id));
    for (int i = 0; i < 2_000 && cluster.ownersOf(EVENTUAL).contains(leader); i++) {
      send(staying.get(i % 3));
    }
    for (int i = 0; i < 50; i++) {
      send(staying.get(i % 3));
    }
    run(3_000);

    assertThat(cluster.ownersOf(EVENTUAL)).doesNotContain(leader);
    assertThat(outcomes)
        .hasSize(sent)
        .filteredOn(one -> !(one instanceof Outcome.WriteDone || one instanceof Outcome.ReadDone))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void strictReadsSurviveTheDeathOfAnOwnerRightAfterAnotherWasReplaced(long seed) {
    start(seed);
    List<SimulatedNode> before = cluster.ownersOf(EVENTUAL);
    SimulatedNode replaced = before.get(0);
    SimulatedNode survivor = before.get(1);
    send(survivor);
    replaced.register().change(ring -> ring.withLeaving(replaced.id));
    for (int i = 0; i < 60_000 && cluster.ownersOf(EVENTUAL).contains(replaced); i++) {
      run(1);
    }
    assertThat(cluster.ownersOf(EVENTUAL)).doesNotContain(replaced);

    before.get(2).crash();
    cluster.detect();
    run(15_000);

    outcomes.clear();
    survivor.submit(
        new Request.Read(EVENTUAL, ConsistencyLevel.QUORUM, true, Duration.ofSeconds(2)),
        outcomes::add);
    run(3_000);
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.ReadDone.class);
  }

  private void start(long seed) {
    Plan plan = new Plan(seed, Set.of(), 4, 4, Layout.of(3), List.of(EVENTUAL), List.of());
    BugHooks hooks =
        new BugHooks() {

          @Override
          public RequestExecutor executor(SimulatedNode node, RequestExecutor recording) {
            return (request, objects, n) -> new ObjectRequestExecutor(objects, n).run(request);
          }
        };
    cluster = new SimulatedCluster(world, plan, hooks);
    cluster.setTrigger(new DecisionTrigger(cluster, new SimulatedFaults(cluster), action -> {}));
    cluster.network().disturb(0, 0, 0, 10);
    cluster.nodes().forEach(SimulatedNode::start);
    run(3_000);
  }

  private void send(SimulatedNode node) {
    Duration timeout = Duration.ofSeconds(2);
    Request.Content content = new Request.Content(new byte[1], "text/plain", "", 0);
    for (Key key : List.of(STRONG, EVENTUAL)) {
      node.process()
          .submit(
              new Request.Write(
                  key,
                  content,
                  Request.Supersedes.AllKnown.INSTANCE,
                  null,
                  ConsistencyLevel.QUORUM,
                  false,
                  false,
                  timeout),
              outcomes::add);
      node.process()
          .submit(new Request.Read(key, ConsistencyLevel.QUORUM, false, timeout), outcomes::add);
      sent += 2;
    }
    run(20);
  }
}
