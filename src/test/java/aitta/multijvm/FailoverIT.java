package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.ConsumerGroupWorkload;
import aitta.multijvm.workload.JobWorkload;
import aitta.multijvm.workload.OrderedUpdateWorkload;
import aitta.multijvm.workload.OrderedUpdateWorkload.Access;
import aitta.multijvm.workload.OrderedUpdateWorkload.Port;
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
 * Tests Raft failover. After a leader fails, all remaining nodes must accept writes to all objects
 * again, and every acknowledged write must be applied exactly once, in a single order.
 *
 * <p>The real duration of a failover depends on the machine and on the tests that share it, so it
 * is only printed. {@code FailoverTimeTest} limits the duration in simulated time.
 */
@AcceptanceTest
class FailoverIT {
  private static final int NODES = 4;

  private static final Map<Port, Integer> OBJECTS =
      Map.of(Port.REDIS, 4, Port.REDIS_CLUSTER, 160, Port.HTTP, 32);

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = NODES)
  void writesResumeAndStayLinearizableAfterTheLeaderIsKilled(Faults faults) {
    OrderedUpdateWorkload work = workload(faults);
    failOver(faults, work, Duration.ofSeconds(2), TestNode::kill);
    // The new leader knows the outcome of every command, so no reply may be indeterminate.
    assertThat(work.indeterminateRedisReplies()).isEmpty();
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true, config = FaultyCluster.PRODUCTION_LIMITS)
  void writesResumeWithDefaultTimeoutsAfterTheLeaderIsKilled(Faults faults) {
    failOver(faults, workload(faults), Duration.ofSeconds(2), TestNode::kill);
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true, config = FaultyCluster.PRODUCTION_LIMITS)
  void writesResumeWithDefaultTimeoutsAfterTheLeaderIsPaused(Faults faults) {
    failOver(faults, workload(faults), Duration.ofSeconds(5), TestNode::pause);
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true, config = FaultyCluster.PRODUCTION_LIMITS)
  void writesResumeWithDefaultTimeoutsAfterTheLeaderIsIsolated(Faults faults) {
    failOver(
        faults,
        workload(faults),
        Duration.ofSeconds(5),
        node -> faults.network().cutOff(faults.cluster().nodes().indexOf(node)));
  }

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = NODES)
  void queueWorkersResumeAndLoseNoJobAfterTheLeaderIsKilled(Faults faults) {
    workWhileTheLeaderIsKilled(faults);
  }

  @Test
  @Tag("endurance")
  @Tag("external")
  @FaultyCluster(nodes = NODES, separate = true, config = FaultyCluster.PRODUCTION_LIMITS)
  void queueWorkersResumeWithDefaultTimeoutsAfterTheLeaderIsKilled(Faults faults) {
    workWhileTheLeaderIsKilled(faults);
  }

  /**
   * Kills the leader and checks that no job in a list or a consumer group is lost or delivered
   * twice.
   */
  private static void workWhileTheLeaderIsKilled(Faults faults) {
    TestNode leader = leaderOfRedisDatabaseZero(faults.cluster());
    List<TestNode> others =
        faults.cluster().nodes().stream().filter(node -> node != leader).limit(2).toList();
    JobWorkload work = new JobWorkload(others, leader);
    ConsumerGroupWorkload group = new ConsumerGroupWorkload(others, leader);
    try (Workers.Running<Integer> running = work.start();
        Workers.Running<Integer> consuming = group.start()) {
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
  }

  /** Creates a workload with clients on every node except the leader that will fail. */
  private static OrderedUpdateWorkload workload(Faults faults) {
    TestNode leader = leaderOfRedisDatabaseZero(faults.cluster());
    return new OrderedUpdateWorkload(
        faults.cluster().nodes().stream().filter(node -> node != leader).toList(), OBJECTS);
  }

  /**
   * Injects a fault into the leader under load, and waits until all objects accept writes again.
   *
   * @param usual the expected failover time
   */
  private static void failOver(
      Faults faults, OrderedUpdateWorkload work, Duration usual, Consumer<TestNode> fault) {
    TestNode leader = leaderOfRedisDatabaseZero(faults.cluster());
    try (Workers.Running<Integer> running = work.start()) {
      await("updates to be acknowledged").until(() -> running.isDone() || work.answered() > 2_000);
      work.markFaultStart();
      fault.accept(leader);
      Faults.sleep(usual);
      work.awaitRecovery(running);
      work.finish(running);
    }
    show(work.recoveryMillis(), work.answered());
    assertThat(work.violations()).isEmpty();
  }

  private static TestNode leaderOfRedisDatabaseZero(TestCluster cluster) {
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
    byPort.forEach((port, millis) -> {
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
