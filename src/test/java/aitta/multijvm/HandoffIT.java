package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.RingChecks;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.ListingWorkload;
import aitta.multijvm.workload.SetLedger;
import aitta.multijvm.workload.SetWorkload;
import aitta.multijvm.workload.SteadyWorkload;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Adds and removes nodes while clients read and write. Every request must succeed within two
 * attempts, strict reads must always be correct, and each key must end up with exactly three
 * replicas. Listings and exports must contain each key once, even while nodes are killed.
 *
 * <p>{@code -Daitta.handoffs=10} sets the number of membership changes that the endurance test
 * disturbs with kills. {@code -Daitta.seed=} repeats a run.
 */
@AcceptanceTest
class HandoffIT {
  private static final int CLIENTS = 3;
  private static final int KEYS = 300;
  private static final int DISTURBED = Integer.getInteger("aitta.handoffs", 4);

  /** A write that gives up on a slow owner may be stored twice, which the workload counts. */
  private static final String LATE_FALLBACK = "aitta.request.fallback-after = 5s";

  @Test
  @Tag("extended")
  @FaultyCluster(
      nodes = 3,
      discardAfterTest = true,
      config = {SharedCluster.LENIENT_FAILURE_DETECTOR, LATE_FALLBACK})
  void nodesJoinAndLeaveUnderLoadWithoutClientErrors(Faults faults) {
    TestCluster cluster = faults.cluster();
    fill(cluster);
    SteadyWorkload steady = new SteadyWorkload("steady", cluster.nodes());
    TestNode leaver = cluster.node(1);
    try (Workers.Running<Integer> running = steady.start(CLIENTS, faults.random())) {
      TestNode fourth = cluster.addNode("n4");
      TestNode fifth = cluster.addNode("n5");
      for (TestNode node : List.of(fourth, fifth)) {
        node.start();
      }
      for (TestNode node : List.of(fourth, fifth)) {
        node.awaitReady();
        steady.use(node);
      }
      RingChecks.awaitAtTarget(fifth, Set.of("n1", "n2", "n3", "n4", "n5"));
      fifth.client().post("/v1/cluster/nodes/n2/leave", "").expect(202);
      RingChecks.awaitAtTarget(fifth, Set.of("n1", "n3", "n4", "n5"));
      steady.avoid(leaver);
      assertThat(leaver.awaitExit()).as("exit code of the node that left").isZero();
      steady.finish(running);
    }
    assertThat(steady.failures()).isEmpty();
    assertThat(steady.violations()).isEmpty();
    assertThat(steady.operations()).isGreaterThan(CLIENTS);
    cluster.nodes().remove(leaver);
    expectEverything(cluster, steady);
    RingChecks.expectNoSurplusReplicas(
        cluster.node(0), KEYS + steady.acknowledged().size(), "filled", "steady");

    replaceDeadNode(faults);
    expectEverything(cluster, steady);
    RingChecks.expectNoSurplusReplicas(
        cluster.node(0), KEYS + steady.acknowledged().size(), "filled", "steady");
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 4, discardAfterTest = true)
  void nodeMovesToAnotherZoneWithoutClientErrors(Faults faults) {
    TestCluster cluster = faults.cluster();
    fill(cluster);
    SteadyWorkload steady = new SteadyWorkload("moved", cluster.nodes());
    try (Workers.Running<Integer> running = steady.start(CLIENTS, faults.random())) {
      ZoneChange.move(cluster.node(1), cluster.node(3), cluster);
      steady.finish(running);
    }
    assertThat(steady.failures()).isEmpty();
    assertThat(steady.violations()).isEmpty();
    expectEverything(cluster, steady);
    RingChecks.expectNoSurplusReplicas(
        cluster.node(0), KEYS + steady.acknowledged().size(), "filled", "moved");
  }

  /**
   * Replaces a dead node while clients list a bucket. After a removal, the new owners own their
   * ranges before they have received the data, and listings must still be complete.
   */
  private static void replaceDeadNode(Faults faults) {
    TestCluster cluster = faults.cluster();
    TestNode dead = cluster.nodes().remove(0);
    List<TestNode> known = new CopyOnWriteArrayList<>(cluster.nodes());
    ListingWorkload listings = new ListingWorkload("filled", filled(), () -> known, cluster.home());
    try (Workers.Running<Integer> listing = listings.start(faults.random())) {
      dead.kill();
      TestNode observer = cluster.node(1);
      TestCluster.awaitUnreachable(observer, List.of(dead));
      observer.client().post("/v1/cluster/nodes/n1/remove", "").expect(202);
      TestNode sixth = cluster.addNode("n6");
      sixth.startAndAwaitReady();
      known.add(sixth);
      RingChecks.awaitAtTarget(observer, Set.of("n3", "n4", "n5", "n6"));
      listings.finish(listing);
    }
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 4, discardAfterTest = true)
  void handoffSurvivesACrashOfAnyNode(Faults faults) {
    TestCluster cluster = faults.cluster();
    fill(cluster);
    SetWorkload sets = new SetWorkload(cluster);
    Random random = faults.random();
    Set<String> members = new HashSet<>(Set.of("n1", "n2", "n3", "n4"));
    List<TestNode> known = new CopyOnWriteArrayList<>(cluster.nodes());
    ListingWorkload listings = new ListingWorkload("filled", filled(), () -> known, cluster.home());
    try (Workers.Running<Integer> adding = sets.start(3, random);
        Workers.Running<Integer> listing = listings.start(random)) {
      for (int change = 0; change < DISTURBED; change++) {
        boolean grows = change % 2 == 0;
        if (grows) {
          String id = "m" + change;
          members.add(id);
          cluster.addNode(id).startAndAwaitReady();
          known.add(cluster.node(cluster.nodes().size() - 1));
        } else {
          TestNode leaver = cluster.node(random.nextInt(cluster.nodes().size()));
          members.remove(leaver.id());
          known.remove(leaver);
          TestNode asked = cluster.nodes().stream().filter(n -> n != leaver).findFirst().get();
          asked.client().post("/v1/cluster/nodes/" + leaver.id() + "/leave", "").expect(202);
        }
        TestNode victim = cluster.node(random.nextInt(cluster.nodes().size()));
        Faults.sleep(Duration.ofMillis(random.nextInt(3000)));
        System.out.printf("change %d: %s is killed%n", change, victim.id());
        if (victim.isRunning()) {
          victim.kill();
          victim.startAndAwaitReady();
        }
        TestNode observer =
            cluster.nodes().stream().filter(n -> members.contains(n.id())).findFirst().get();
        RingChecks.awaitAtTarget(observer, members);
        cluster.nodes().removeIf(node -> isGone(node, members));
      }
      listings.finish(listing);
      sets.finish(adding);
    }
    List<String> wrong = new ArrayList<>();
    SetLedger ledger = sets.ledger();
    assertThat(ledger.acknowledgedCount()).isGreaterThan(DISTURBED);
    for (String key : ledger.keys()) {
      Reply reply =
          RingChecks.getWhenAvailable(
              cluster.node(0), SetWorkload.path(key) + "?r=all&strict=true");
      wrong.addAll(ledger.violations(key, SetWorkload.elements(reply)));
    }
    assertThat(wrong).isEmpty();
    for (int i = 0; i < KEYS; i++) {
      String path = Paths.key("filled", "k" + i) + "?r=all&strict=true";
      assertThat(RingChecks.getWhenAvailable(cluster.node(i % cluster.nodes().size()), path).text())
          .isEqualTo("v" + i);
    }
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 5, discardAfterTest = true)
  void rollingRestartCausesNoClientErrors(Faults faults) {
    TestCluster cluster = faults.cluster();
    JsonNode ring = cluster.client(0).get("/v1/cluster/ring").expect(200).json();
    SteadyWorkload steady = new SteadyWorkload("steady", cluster.nodes());
    try (Workers.Running<Integer> running = steady.start(CLIENTS, faults.random())) {
      for (TestNode node : cluster.nodes()) {
        assertThat(node.term()).as("exit code of %s after SIGTERM", node.id()).isZero();
        node.startAndAwaitReady();
        cluster.awaitAllUp();
        awaitCaughtUp(node);
      }
      steady.finish(running);
    }
    assertThat(steady.failures()).isEmpty();
    assertThat(steady.violations()).isEmpty();
    assertThat(cluster.client(4).get("/v1/cluster/ring").expect(200).json())
        .as("a restart is not a leave")
        .isEqualTo(ring);
  }

  /**
   * Waits until the restarted node has caught up. Otherwise, restarting the next node would leave
   * two of three owners unable to serve.
   */
  private static void awaitCaughtUp(TestNode node) {
    await(node.id() + " to have caught up")
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          for (JsonNode one : node.client().get("/v1/cluster").expect(200).json().path("nodes")) {
            if (one.path("id").asText().equals(node.id())) {
              return one.path("catchingUp").asInt(1) == 0;
            }
          }
          return false;
        });
  }

  /** Returns whether the node has left, and if so, checks that its process exits by itself. */
  private static boolean isGone(TestNode node, Set<String> members) {
    if (members.contains(node.id())) {
      return false;
    }
    assertThat(node.awaitExit()).as("exit code of %s", node.id()).isZero();
    return true;
  }

  private static void fill(TestCluster cluster) {
    int at = 0;
    for (Map.Entry<String, String> one : filled().entrySet()) {
      cluster
          .client(at++ % 3)
          .putWithoutSiblings(Paths.key("filled", one.getKey()), one.getValue());
    }
  }

  private static Map<String, String> filled() {
    return IntStream.range(0, KEYS).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "v" + i));
  }

  private static void expectEverything(TestCluster cluster, SteadyWorkload steady) {
    int at = 0;
    for (int i = 0; i < KEYS; i++) {
      String path = Paths.key("filled", "k" + i) + "?r=all&strict=true";
      assertThat(RingChecks.getWhenAvailable(any(cluster, at++), path).text()).isEqualTo("v" + i);
    }
    for (String path : steady.acknowledged().keySet()) {
      Reply reply = RingChecks.getWhenAvailable(any(cluster, at++), path + "?r=all&strict=true");
      assertThat(steady.isShown(path, reply)).as("%s", reply).isTrue();
    }
  }

  private static TestNode any(TestCluster cluster, int number) {
    return cluster.node(number % cluster.nodes().size());
  }
}
