package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.FaultSchedule;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.RegisterWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Partitions the network. Both sides must keep serving, the writes of both sides must be kept, and
 * after the partition heals the nodes must form one cluster without a restart or an operator.
 * Dynamo, section 4.6.
 */
@AcceptanceTest
@Tag("external")
class PartitionIT {
  private static final int KEYS = 30;

  private final String bucket = Paths.fresh("partition");
  private TestCluster cluster;
  private List<Long> processes;
  private List<Integer> incarnations;

  private void begin(Faults faults) {
    cluster = faults.cluster();
    processes = cluster.nodes().stream().map(TestNode::pid).toList();
    incarnations = incarnations();
  }

  @Test
  @FaultyCluster(nodes = 4, separate = true)
  void writesOnBothSidesOfAPartitionBecomeSiblings(Faults faults) {
    begin(faults);
    for (int i = 0; i < KEYS; i++) {
      cluster.client(i % 4).put(path("split-", i), "before").expect(204);
    }
    List<TestNode> few = cluster.nodes().subList(0, 2);
    List<TestNode> many = cluster.nodes().subList(2, 4);
    cluster.network().cut(Set.of(0, 1), Set.of(2, 3));
    // No node is marked unreachable yet, so coordinators must switch to fallback nodes when owners
    // do not respond.
    writeAll(few, "at-once-", 5, "few");
    writeAll(many, "at-once-", 5, "many");
    few.forEach(observer -> TestCluster.awaitUnreachable(observer, many));
    many.forEach(observer -> TestCluster.awaitUnreachable(observer, few));
    writeAll(few, "split-", KEYS, "few");
    writeAll(many, "split-", KEYS, "many");

    cluster.network().heal();
    expectHealedWithoutRestart();
    for (TestNode node : cluster.nodes()) {
      awaitSiblings(node, "at-once-", 5);
      awaitSiblings(node, "split-", KEYS);
    }
  }

  @Test
  @FaultyCluster(nodes = 4, separate = true)
  void isolatedNodeKeepsServingAndRejoinsAfterThePartition(Faults faults) {
    begin(faults);
    TestNode isolated = cluster.node(3);
    List<TestNode> others = cluster.nodes().subList(0, 3);
    cluster.network().cutOff(3);
    TestCluster.awaitUnreachable(isolated, others);
    others.forEach(observer -> TestCluster.awaitUnreachable(observer, List.of(isolated)));
    for (int i = 0; i < KEYS; i++) {
      String path = path("split-", i);
      isolated.client().put(path + "?w=one", "few").expect(204);
      assertThat(isolated.client().get(path + "?r=one").expect(200).text()).isEqualTo("few");
    }
    Reply refused = isolated.client().put(path("refused-", 0) + "?" + SHORT_TIMEOUT, "few");
    refused.expectProblem(503, "quorum-not-met");
    assertThat(refused.json().path("required").asInt()).isEqualTo(2);
    // The node's own copy may not have reached the disk yet.
    assertThat(refused.json().path("received").asInt(-1)).isIn(0, 1);
    isolated
        .client()
        .get(path("refused-", 0) + "?" + SHORT_TIMEOUT)
        .expectProblem(503, "quorum-not-met");
    writeAll(others, "split-", KEYS, "many");

    // Wait until the node opens new connections. Because of TCP's retransmission backoff, the old
    // connections would stay silent after the partition heals, for about as long as the partition
    // lasted.
    await("new connections to be tried").until(() -> isConnecting(isolated));
    cluster.network().heal();
    expectHealedWithoutRestart();
    cluster.nodes().forEach(node -> awaitSiblings(node, "split-", KEYS));
  }

  @Test
  @FaultyCluster(nodes = 4, separate = true)
  void everyNodeServesEveryKeyWhileOneLinkIsCut(Faults faults) {
    begin(faults);
    String strong = cluster.client(0).createStrongBucket("partition-strong");
    for (int i = 0; i < KEYS; i++) {
      cluster.client(0).put(Paths.key(strong, "k" + i) + "?timeout=30s", "before").expect(204);
    }
    cluster.network().cut(Set.of(0), Set.of(2));
    for (int end : List.of(0, 2)) {
      TestNode other = cluster.node(2 - end);
      TestCluster.awaitUnreachable(cluster.node(end), List.of(other));
      await("a relay to " + other.id()).until(() -> isWrittenToAllOwners(cluster.node(end)));
    }

    for (TestNode node : cluster.nodes()) {
      for (int i = 0; i < KEYS; i++) {
        node.client().put(path("k", i) + "?strict=true&timeout=30s", node.id()).expect(204);
        node.client().put(Paths.key(strong, "k" + i) + "?timeout=30s", node.id()).expect(204);
      }
      Reply listing = node.client().get(Paths.bucket(strong) + "/keys?timeout=30s").expect(200);
      assertThat(listing.json().path("keys")).hasSize(KEYS);
    }
    assertThat(TestCluster.statuses(cluster.node(1)).values()).containsOnly("up");
    cluster.network().heal();
    expectHealedWithoutRestart();
  }

  private boolean isWrittenToAllOwners(TestNode through) {
    return IntStream.range(0, KEYS)
        .mapToObj(
            i -> through.client().put(path("all", i) + "?w=all&strict=true&" + SHORT_TIMEOUT, "v"))
        .allMatch(reply -> reply.status() == 204);
  }

  /** Returns whether the node has an outgoing TCP connection that is still being established. */
  private static boolean isConnecting(TestNode node) throws IOException {
    for (String family : List.of("tcp", "tcp6")) {
      Path sockets = Path.of("/proc", Long.toString(node.pid()), "net", family);
      for (String line : Files.readAllLines(sockets)) {
        if (line.strip().split(" +")[3].equals("02")) { // SYN_SENT
          return true;
        }
      }
    }
    return false;
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 4, separate = true)
  void oneWayPartitionLosesNoAcknowledgedWrite(Faults faults) {
    begin(faults);
    RegisterWorkload registers = new RegisterWorkload(cluster, bucket, 3, false);
    try (Workers.Running<Integer> running = registers.start(faults.random())) {
      cluster.network().cutOneWay(0, 1);
      await("a node to be marked unreachable")
          .until(() ->
              TestCluster.statuses(cluster.node(0)).containsValue("unreachable")
                  || running.isDone());
      int before = registers.acknowledged();
      await("writes to continue")
          .until(() -> registers.acknowledged() > before + KEYS || running.isDone());
      cluster.network().heal();
      registers.finish(running);
    }
    expectHealedWithoutRestart();
    expectRight(registers);
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 4, separate = true)
  void flappingLinksLoseNoAcknowledgedWrite(Faults faults) {
    begin(faults);
    RegisterWorkload registers = new RegisterWorkload(cluster, bucket, 3, false);
    Random random = faults.random();
    long noticedMillis = FaultSchedule.Pace.DEFAULT.detectionTime().toMillis();
    List<FaultSchedule.Step> steps = new ArrayList<>();
    FaultSchedule.Fault split = new FaultSchedule.Partition(Set.of(0, 1), Set.of(2, 3));
    long at = 0;
    for (int i = 0; i < 8; i++) {
      at += random.nextLong(noticedMillis / 20, noticedMillis / 2);
      steps.add(new FaultSchedule.Step(at, split, true));
      at += random.nextLong(noticedMillis / 20, noticedMillis / 2);
      steps.add(new FaultSchedule.Step(at, split, false));
    }
    try (Workers.Running<Integer> running = registers.start(random)) {
      faults.play(new FaultSchedule(steps));
      registers.finish(running);
    }
    expectHealedWithoutRestart();
    expectRight(registers);
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 4, separate = true)
  void nodeRestartsWhileAnotherIsCutOff(Faults faults) {
    begin(faults);
    for (int i = 0; i < KEYS; i++) {
      cluster.client(i % 4).put(path("k", i), "v" + i).expect(204);
    }
    cluster.network().cutOff(3);
    TestCluster.awaitUnreachable(cluster.node(0), List.of(cluster.node(3)));
    TestNode back = cluster.node(2);
    back.kill();
    back.startAndAwaitReady();
    for (int i = 0; i < KEYS; i++) {
      String path = path("k", i);
      // The restarted node needs a moment to find its peers.
      await("reading k" + i)
          .until(() -> back.client().get(path + "?" + SHORT_TIMEOUT).status() == 200);
      back.client().put(path("new", i), "by " + back.id()).expect(204);
    }
    assertThat(TestCluster.statuses(back)).containsEntry("n4", "unreachable");
    cluster.network().heal();
    cluster.awaitAllUp();
  }

  @Test
  @Tag("endurance") // RestartClusterTest covers this in a single process.
  @FaultyCluster(nodes = 4, separate = true)
  void nodesThatRestartedDuringAPartitionReuniteWhenItHeals(Faults faults) {
    begin(faults);
    for (int i = 0; i < KEYS; i++) {
      cluster.client(i % 4).put(path("k", i) + "?w=all&timeout=10s", "v" + i).expect(204);
    }
    cluster.killAll();
    cluster.network().cut(Set.of(0, 1), Set.of(2, 3));
    cluster.nodes().forEach(TestNode::start);
    TestNode.awaitAllReady(cluster.nodes());
    List<TestNode> few = cluster.nodes().subList(0, 2);
    List<TestNode> many = cluster.nodes().subList(2, 4);
    // Each side has two nodes, which need a moment to find each other.
    few.forEach(node -> awaitSeesUp(node, few));
    many.forEach(node -> awaitSeesUp(node, many));
    writeAll(few, "split-", KEYS, "few");
    writeAll(many, "split-", KEYS, "many");

    cluster.network().heal();
    cluster.awaitAllUp();
    assertThat(cluster.nodes()).allMatch(TestNode::isRunning);
    for (TestNode node : cluster.nodes()) {
      awaitSiblings(node, "split-", KEYS);
      for (int i = 0; i < KEYS; i++) {
        assertThat(node.client().get(path("k", i)).expect(200).text()).isEqualTo("v" + i);
      }
    }
  }

  private static void awaitSeesUp(TestNode node, List<TestNode> all) {
    await(node.id() + " to see " + all)
        .untilAsserted(() ->
            assertThat(all)
                .allSatisfy(other ->
                    assertThat(TestCluster.statuses(node)).containsEntry(other.id(), "up")));
  }

  private void expectHealedWithoutRestart() {
    cluster.awaitAllUp();
    assertThat(cluster.nodes()).allMatch(TestNode::isRunning);
    assertThat(cluster.nodes().stream().map(TestNode::pid)).isEqualTo(processes);
    assertThat(incarnations()).as("actor systems of each node").isEqualTo(incarnations);
  }

  /** Returns, for each node, how many actor systems its process has started. */
  private List<Integer> incarnations() {
    return cluster.nodes().stream()
        .map(node -> node.logSinceStart().split("Restarting the actor system", -1).length)
        .toList();
  }

  /**
   * Waits until all hints are delivered, then asserts that reads return every acknowledged write.
   */
  private void expectRight(RegisterWorkload registers) {
    cluster.awaitHintsDelivered();
    for (TestNode node : cluster.nodes()) {
      await("every key to be readable through " + node.id())
          .pollInterval(Duration.ofMillis(500))
          .until(() -> registers.readAll(node) == registers.size());
    }
    assertThat(registers.violations()).isEmpty();
  }

  private void writeAll(List<TestNode> side, String prefix, int count, String value) {
    // Until the other side is marked unreachable, a write may wait half its timeout for it.
    for (int i = 0; i < count; i++) {
      side.get(i % side.size()).client().put(path(prefix, i) + "?timeout=10s", value).expect(204);
    }
  }

  private void awaitSiblings(TestNode node, String prefix, int count) {
    await("both versions at " + node.id())
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() ->
            IntStream.range(0, count)
                .forEach(i ->
                    assertThat(node.client().get(path(prefix, i)).expect(300).siblingTexts())
                        .as("%s%d at %s", prefix, i, node.id())
                        // A value may appear twice, because a write is sent to a second
                        // owner if the first owner is slow.
                        .containsOnly("few", "many")));
  }

  private String path(String prefix, int i) {
    return Paths.key(bucket, prefix + i);
  }
}
