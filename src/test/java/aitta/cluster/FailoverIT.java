package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AdditionWorkload.Access;
import aitta.cluster.AdditionWorkload.Port;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node that leads strong objects goes, and all others soon take writes on all objects again. What
 * was acknowledged is there, once, in one order.
 */
@AcceptanceTest
class FailoverIT {
  private static final int NODES = 4;

  /** For a machine that is busy with all nodes at once. */
  private static final Duration SLACK = Duration.ofSeconds(1);

  private static final Map<Port, Integer> OBJECTS =
      Map.of(Port.REDIS, 4, Port.REDIS_CLUSTER, 160, Port.HTTP, 32);

  @Test
  @FaultyCluster(nodes = NODES, config = FaultyCluster.LONG_TIMEOUT)
  void othersTakeOverAfterAKill(Faults faults) {
    AdditionWorkload work = workload(faults);
    takeOver(faults, work, Duration.ofSeconds(2), TestNode::kill);
    assertThat(work.unclearOfRedis()).isEmpty(); // the next leader knows what was done
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true)
  void othersTakeOverWithinTwoSecondsOfAKill(Faults faults) {
    expectTakenOver(faults, Duration.ofSeconds(2), TestNode::kill);
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true)
  void othersTakeOverWithinFiveSecondsOfAFreeze(Faults faults) {
    expectTakenOver(faults, Duration.ofSeconds(5), TestNode::pause);
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true)
  void othersTakeOverWithinFiveSecondsOfACut(Faults faults) {
    expectTakenOver(
        faults,
        Duration.ofSeconds(5),
        node -> faults.network().cutOff(faults.cluster().nodes().indexOf(node)));
  }

  @Test
  @FaultyCluster(nodes = NODES, config = FaultyCluster.LONG_TIMEOUT)
  void workersAtOtherNodesHaveJobsAgainAndNoneIsLost(Faults faults) {
    workWhileTheLeaderIsKilled(faults);
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true)
  void workersAtOtherNodesHaveJobsWithinTwoSecondsOfAKill(Faults faults) {
    assertThat(workWhileTheLeaderIsKilled(faults))
        .isLessThan(Duration.ofSeconds(2).plus(SLACK).toMillis());
  }

  /**
   * Checks that no job in a list or a consumer group is lost or delivered twice.
   *
   * @return longest time in ms for which workers had none
   */
  private static long workWhileTheLeaderIsKilled(Faults faults) {
    TestNode leader = leaderOfPlainPort(faults.cluster());
    List<TestNode> others =
        faults.cluster().nodes().stream().filter(node -> node != leader).limit(2).toList();
    JobWorkload work = new JobWorkload(others, leader);
    ConsumerGroupWorkload group = new ConsumerGroupWorkload(others, leader);
    try (Work.Running<Integer> running = work.start();
        Work.Running<Integer> consuming = group.start()) {
      await("jobs").until(() -> running.isDone() || work.acknowledged() > 200);
      await("entries").until(() -> consuming.isDone() || group.acknowledged() > 100);
      leader.kill();
      int before = work.acknowledged();
      int entriesBefore = group.acknowledged();
      await("more jobs").until(() -> running.isDone() || work.acknowledged() > before + 200);
      await("more entries")
          .until(() -> consuming.isDone() || group.acknowledged() > entriesBefore + 100);
      work.finish(running);
      group.finish(consuming);
    }
    System.out.println("workers had no job for " + work.longestMillis() + " ms");
    return work.longestMillis();
  }

  private static void expectTakenOver(Faults faults, Duration limit, Consumer<TestNode> fault) {
    assertThat(takeOver(faults, workload(faults), limit, fault))
        .allSatisfy(
            (access, millis) -> assertThat(millis).isLessThan(limit.plus(SLACK).toMillis()));
  }

  /** Clients of all nodes but the one that will fail. */
  private static AdditionWorkload workload(Faults faults) {
    TestNode leader = leaderOfPlainPort(faults.cluster());
    return new AdditionWorkload(
        faults.cluster().nodes().stream().filter(node -> node != leader).toList(), OBJECTS);
  }

  /**
   * Has a fault happen under load, and waits until all objects take writes again.
   *
   * @param usual time that this should take
   * @return ms for which each object took none
   */
  private static Map<Access, Long> takeOver(
      Faults faults, AdditionWorkload work, Duration usual, Consumer<TestNode> fault) {
    TestNode leader = leaderOfPlainPort(faults.cluster());
    try (Work.Running<Integer> running = work.start()) {
      await("additions").until(() -> running.isDone() || work.answered() > 2_000);
      work.disturbed();
      fault.accept(leader);
      Faults.pass(usual);
      await("all objects to take writes").until(() -> running.isDone() || work.hasRecovered());
      work.finish(running);
    }
    Map<Access, Long> pauses = work.pauses();
    show(pauses, work.answered());
    assertThat(work.violations()).isEmpty();
    return pauses;
  }

  private static TestNode leaderOfPlainPort(TestCluster cluster) {
    JsonNode place =
        cluster.client(0).get("/v1/cluster/locate?bucket=redis-0&key=any").expect(200).json();
    String first = place.path("owners").get(0).asText();
    return cluster.nodes().stream()
        .filter(node -> node.id().equals(first))
        .findFirst()
        .orElseThrow();
  }

  private static void show(Map<Access, Long> pauses, int answered) {
    Map<Port, List<Long>> byPort =
        pauses.entrySet().stream()
            .collect(
                Collectors.groupingBy(
                    one -> one.getKey().port(),
                    TreeMap::new,
                    Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    byPort.forEach(
        (port, millis) -> {
          List<Long> sorted = millis.stream().sorted().toList();
          System.out.printf(
              "%s: half of %d within %d ms, 90 %% %d, all %d%n",
              port,
              sorted.size(),
              sorted.get(sorted.size() / 2),
              sorted.get(sorted.size() * 9 / 10),
              sorted.get(sorted.size() - 1));
        });
    System.out.println(answered + " additions answered");
  }
}
