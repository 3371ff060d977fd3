package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.PekkoMembers;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Seeds;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNetwork;
import aitta.cluster.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Starts nodes behind a firewall that opens one peer port, at times when Pekko Cluster cannot admit
 * them. A client connects to each node once it is ready, and must keep that connection until the
 * node is killed.
 */
@AcceptanceTest
@Tag("external")
class JoiningIT {
  private final Map<TestNode, RawHttpConnection> clients = new HashMap<>();
  private final Set<TestNode> paused = new HashSet<>();
  private TestCluster cluster;

  @Test
  void nodesServeOutsidePekkoClusterAndJoinItWithoutClosingAConnection() throws IOException {
    create("joining", 3);
    TestNode first = cluster.node(0);
    TestNode second = cluster.node(1);
    TestNode third = cluster.node(2);

    // A node restarts while another is dead.
    kill(List.of(third, second));
    start(List.of(second));
    awaitQuorum(second);
    awaitQuorum(first);
    assertThat(first.client().get("/v1/cluster").json().path("outsiders")).hasToString("[\"n2\"]");
    assertThat(first.client().get("/metrics").text())
        .containsPattern("(?m)^aitta_membership_outsiders\\S* 1");
    recover();

    // All nodes restart before their network is up.
    kill(cluster.nodes());
    cluster.network().cutOff(0);
    cluster.network().cutOff(1);
    start(cluster.nodes());
    recover();
  }

  @Test
  @Tag("endurance")
  void noOrderOfFaultsClosesAConnection() throws IOException {
    create("joining-faults", 3);
    // After a power failure, the node that must form the Pekko cluster is the last to start.
    kill(cluster.nodes());
    start(List.of(cluster.node(2)));
    start(List.of(cluster.node(1)));
    awaitQuorum(cluster.node(2));
    recover();

    Random random = Seeds.random("order of faults");
    for (int round = 0; round < 3; round++) {
      for (int step = 0; step < 8; step++) {
        act(random);
        expectServing();
      }
      recover();
    }
  }

  @Test
  @Tag("endurance")
  void nineNodesThatStartAtOnceFormOneClusterWithoutARestart() throws IOException {
    create("joining-nine", 9);
    cluster.awaitHealthy();
    expectServing();
  }

  private void act(Random random) throws IOException {
    int index = random.nextInt(cluster.nodes().size());
    TestNode node = cluster.node(index);
    if (!node.isRunning()) {
      start(List.of(node));
    } else if (paused.remove(node)) {
      progress("resuming " + node);
      node.resume();
    } else {
      switch (random.nextInt(5)) {
        case 0 -> {
          progress("cutting off " + node);
          cluster.network().cutOff(index);
          awaitNoticed(node);
        }
        case 1 -> {
          progress("healing the network");
          cluster.network().heal();
        }
        case 2 -> {
          progress("pausing " + node);
          node.pause();
          paused.add(node);
          awaitNoticed(node);
        }
        default -> kill(List.of(node));
      }
    }
  }

  /** Lets a fault last until the failure detectors have reacted to it. */
  private void awaitNoticed(TestNode silent) {
    clients.keySet().stream()
        .filter(node -> node != silent && !paused.contains(node))
        .forEach(node -> TestCluster.awaitUnreachable(node, List.of(silent)));
  }

  private void create(String name, int size) throws IOException {
    TestNetwork network = TestNetwork.open(size);
    cluster = TestCluster.of(name, size).in(network).prepare();
    String rule =
        "-A INPUT -i eth0 ! -s " + network.testAddress() + " -p tcp --syn ! --dport 7600 -j DROP";
    for (int host = 0; host < size; host++) {
      network.filter(host, rule.split(" "));
    }
    recover();
  }

  /** Ends all faults, and waits until all nodes are up in one Pekko cluster. */
  private void recover() throws IOException {
    progress("ending all faults");
    cluster.network().heal();
    paused.forEach(TestNode::resume);
    paused.clear();
    start(cluster.nodes().stream().filter(node -> !node.isRunning()).toList());
    cluster.awaitAllUp();
    progress("all nodes reach each other");
    PekkoMembers.awaitOneCluster(cluster, this::restart);
    await("all members to be up").until(() -> PekkoMembers.of(cluster), PekkoMembers::areAllUp);
    progress("all nodes are up in one Pekko cluster");
    expectServing();
  }

  private void restart(TestNode node) {
    try {
      kill(List.of(node));
      start(List.of(node));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    cluster.awaitAllUp();
  }

  private static void progress(String step) {
    System.out.println(Instant.now() + " " + step);
  }

  private void start(List<TestNode> nodes) throws IOException {
    progress("starting " + nodes);
    nodes.forEach(TestNode::start);
    for (TestNode node : nodes) {
      node.awaitReady();
      progress(node + " is ready");
      clients.put(node, node.connect());
    }
    expectServing();
  }

  private void kill(List<TestNode> nodes) throws IOException {
    for (TestNode node : nodes) {
      progress("killing " + node);
      clients.remove(node).close();
      node.kill();
    }
  }

  /** Expects each running node to be ready, on its first connection and on a new one. */
  private void expectServing() throws IOException {
    for (TestNode node : cluster.nodes()) {
      if (clients.containsKey(node) && !paused.contains(node)) {
        assertThat(node.logSinceStart()).doesNotContain("Restarting the actor system");
        clients.get(node).exchange("GET", "/health/ready", null).expect(200);
        try (RawHttpConnection fresh = node.connect()) {
          fresh.exchange("GET", "/health/ready", null).expect(200);
        }
      }
    }
  }

  private static void awaitQuorum(TestNode node) {
    String path = Paths.key("joining", "quorum") + "?strict=true&" + SHORT_TIMEOUT;
    await(node + " to reach a peer").until(() -> node.client().delete(path).status() == 204);
  }

  @AfterEach
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
    for (RawHttpConnection client : clients.values()) {
      client.close();
    }
  }
}
