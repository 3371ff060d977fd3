package aitta.simulation;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.client.JobClients;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.scenario.Layout;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Limits the duration of a Raft failover, in simulated time. The failure detector never reports the
 * leader, so the unanswered requests must trigger the election.
 */
class FailoverTimeTest extends SimulationTestBase {
  private static final Key KEY = Key.of("plain", "key");
  private static final Key JOBS = StrongScenarios.jobs(KEY);
  private static final String LIST = new String(JOBS.name(), US_ASCII);

  enum Fault {
    CRASH,
    PAUSE,
    ISOLATION
  }

  private SimulatedCluster cluster;
  private SimulatedNode leader;

  /** The two followers, and a node that does not own the range. */
  private List<SimulatedNode> survivors;

  @BeforeEach
  void electTheFirstOwner() {
    cluster =
        start(new Plan(4, Set.of(), 4, 4, Layout.of(3), List.of(KEY), List.of()), new BugHooks());
    run(3_000);
    leader = cluster.ownersOf(KEY).getFirst();
    survivors = cluster.nodes().stream().filter(node -> node != leader).toList();
    cluster.nodes().forEach(node -> node.process().submit(command(null, "LLEN", LIST), _ -> {}));
    run(2_000);
    assertThat(leader.process().leads(KEY.range(SimulatedCluster.RANGES))).isTrue();
  }

  @AfterEach
  void stopCluster() {
    stop(cluster);
  }

  @ParameterizedTest
  @EnumSource
  void everyNodeAcknowledgesAWriteWithinTwoSeconds(Fault fault) {
    inject(fault);
    List<Outcome> pushes = pushThroughEverySurvivor();
    run(2_000);
    assertThat(pushes).hasSameSizeAs(survivors).hasOnlyElementsOfType(Outcome.CommandsDone.class);
  }

  @ParameterizedTest
  @EnumSource
  void blockedWorkersReceiveTheirJobsWithinTwoSeconds(Fault fault) {
    List<Outcome> pops = new ArrayList<>();
    for (SimulatedNode node : survivors) {
      var waiter = new Request.Waiter(cluster.indexOf(node.id) + 1, 1, Request.Waiter.FOR_EVER);
      node.process().await(command(waiter, "BLPOP", LIST, "0"), pops::add);
    }
    run(1_000);
    inject(fault);
    pushThroughEverySurvivor();
    run(2_000);
    assertThat(pops)
        .map(pop -> JobClients.jobIn((Outcome.CommandsDone) pop))
        .containsExactlyInAnyOrderElementsOf(survivors.stream().map(this::jobOf).toList());
  }

  private void inject(Fault fault) {
    switch (fault) {
      case CRASH -> leader.crash();
      case PAUSE -> leader.freeze();
      case ISOLATION -> {
        for (SimulatedNode node : survivors) {
          cluster.network().cut(node.id, leader.id);
          cluster.network().cut(leader.id, node.id);
        }
      }
    }
  }

  /** Returns a list that receives the outcomes as time passes. */
  private List<Outcome> pushThroughEverySurvivor() {
    List<Outcome> outcomes = new ArrayList<>();
    for (SimulatedNode node : survivors) {
      node.process().submit(command(null, "RPUSH", LIST, jobOf(node)), outcomes::add);
    }
    return outcomes;
  }

  private String jobOf(SimulatedNode node) {
    return "job-" + node.id;
  }

  private static Request.RunCommands command(Request.Waiter waiter, String... words) {
    List<byte[]> command = Stream.of(words).map(word -> word.getBytes(US_ASCII)).toList();
    byte[] encoded = CommandRequests.of(false, List.of(command)).encode();
    return new Request.RunCommands(JOBS, encoded, false, Duration.ofSeconds(2), waiter);
  }
}
