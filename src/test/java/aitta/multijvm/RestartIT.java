package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that nodes recover after a clean stop, a crash or a disk failure, even if peers stay down.
 */
@AcceptanceTest
class RestartIT {
  /**
   * Starts a node as a new user would. Only the ports are set, so that tests can run in parallel.
   */
  @Test
  @Tag("extended")
  void singleNodeWithDefaultSettingsKeepsItsDataAcrossRestarts() throws IOException {
    try (TestCluster cluster = TestCluster.of("single", 1).arguments().prepare()) {
      TestNode node = cluster.node(0);
      node.env().keySet().retainAll(Set.of("AITTA_PORT", "AITTA_HTTP_PORT"));
      Path data = node.home().resolve("data").resolve("node-1");
      node.startAndAwaitReady();
      String path = Paths.key("single", "k") + "?timeout=60s";
      Reply written = node.client().put(path, "kept").expect(204);
      assertThat(written.requireHeader("Aitta-Quorum")).isEqualTo("1/1");
      TestNode second = cluster.addNode("second");
      second.env().put("AITTA_SEEDS", second.peerAddress());
      node.env().remove("AITTA_SEEDS");
      second.env().put("AITTA_DATA_DIR", data.toString());
      second.env().put("AITTA_NODE_ID", "node-1");
      expectRefusal(second, data.toString());

      assertThat(node.term()).as("exit code after SIGTERM").isZero();
      node.startAndAwaitReady();
      assertThat(node.client().get(path).expect(200).text()).isEqualTo("kept");
      assertThat(node.client().get(path).requireHeader("ETag")).isEqualTo(written.etag());

      node.client().put(path, "new", "Aitta-Context", written.context()).expect(204);
      assertThat(node.client().get(path).expect(200).text()).isEqualTo("new");

      expectStrongKeysListedAfterAKill(node);
      expectWritesAgainAfterAFailedDisk(node, data);
      assertThat(node.client().get(path).expect(200).text()).isEqualTo("new");
      assertThat(node.term()).isZero();
    }
  }

  /**
   * Checks that keys of a strong bucket are listed after a crash, when their Raft entries exist
   * only in the event journal and have never been flushed to RocksDB.
   */
  private static void expectStrongKeysListedAfterAKill(TestNode node) {
    node.client().putJson(Paths.bucket("seats"), "{\"consistency\":\"strong\"}").expect(200);
    node.client().put(Paths.key("seats", "first-row") + "?timeout=60s", "mine").expect(204);
    node.kill();
    node.startAndAwaitReady();
    assertThat(node.client().get(Paths.bucket("seats") + "/keys?timeout=60s").expect(200).text())
        .contains("first-row");
  }

  /**
   * Simulates a temporary disk failure and checks that the node accepts writes again afterwards.
   */
  private static void expectWritesAgainAfterAFailedDisk(TestNode node, Path data)
      throws IOException {
    Path state = data.resolve("state");
    Path away = data.resolve("away");
    Files.move(state, away);
    Files.createFile(state); // With a file in place of the directory, RocksDB cannot create files.
    node.client()
        .post("/v1/cluster/backup", "{\"name\":\"flush\"}", "Content-Type", "application/json");
    await("the failure").until(() -> node.logSinceStart().contains("accepts no writes"));
    Files.delete(state);
    Files.move(away, state);
    await("writes")
        .pollInterval(Duration.ofMillis(200))
        .until(() ->
            node.logSinceStart().contains("accepts no writes until it is opened again")
                && node.isReady()
                && node.client().put(Paths.key("single", "after"), "2").status() == 204);
  }

  @Test
  @Tag("endurance") // RestartClusterTest covers this in a single process.
  @Tag("external")
  @FaultyCluster(nodes = 4, separate = true)
  void oneOfTwoDeadNodesComesBackWhileTheOtherStaysDead(Faults faults) {
    TestCluster cluster = faults.cluster();
    for (int i = 0; i < 20; i++) {
      cluster.client(i % 4).put(Paths.key("restart", "k" + i), "v" + i).expect(204);
    }
    String context = cluster.client(0).get(Paths.key("restart", "k0")).expect(200).context();
    cluster.node(2).kill();
    cluster.node(3).kill();
    List<TestNode> living = cluster.nodes().subList(0, 2);
    List<TestNode> dead = cluster.nodes().subList(2, 4);
    // Until the dead nodes are marked unreachable, a write waits half its timeout for them.
    living.forEach(observer -> TestCluster.awaitUnreachable(observer, dead));
    // Both dead nodes may own this key, so only the causal context shows which version this write
    // replaces.
    String meanwhile = Paths.key("restart", "k0");
    cluster.client(0).put(meanwhile, "meanwhile", "Aitta-Context", context).expect(204);
    // These writes create hints for the node that restarts and for the node that stays dead.
    for (int i = 0; i < 40; i++) {
      cluster.client(i % 2).put(Paths.key("restart", "missed" + i) + "?w=one", "m" + i).expect(204);
    }

    TestNode back = cluster.node(2);
    back.startAndAwaitReady();
    for (int i = 1; i < 20; i++) {
      String path = Paths.key("restart", "k" + i);
      // The restarted node needs a moment to find its peers.
      await("reading k" + i)
          .until(() -> back.client().get(path + "?" + SHORT_TIMEOUT).status() == 200);
      assertThat(back.client().get(path).expect(200).text()).isEqualTo("v" + i);
      back.client().put(Paths.key("restart", "new" + i), "by " + back.id()).expect(204);
    }
    await("the restarted node to receive the writes that it missed")
        .untilAsserted(() -> {
          assertThat(living).allMatch(node -> NodeContents.hintsHeld(node, back.id()) == 0);
          assertThat(back.client().get(meanwhile).expect(200).text()).isEqualTo("meanwhile");
          // With r=one, the node reads its own replica of the keys that it owns.
          for (int i = 0; i < 40; i++) {
            String path = Paths.key("restart", "missed" + i) + "?r=one";
            assertThat(back.client().get(path).expect(200).text()).isEqualTo("m" + i);
          }
        });
    assertThat(living).anyMatch(node -> NodeContents.hintsHeld(node, "n4") > 0);
    for (TestNode observer : cluster.nodes().subList(0, 3)) {
      await(observer.id() + " to see " + back.id() + " up")
          .untilAsserted(() ->
              assertThat(TestCluster.statuses(observer))
                  .containsEntry(back.id(), "up")
                  .containsEntry("n4", "unreachable"));
    }
  }

  private static void expectRefusal(TestNode node, String reason) {
    node.start();
    assertThat(node.awaitExit()).as("exit code of %s", node.id()).isNotZero();
    assertThat(lastLines(node)).containsPattern(reason);
  }

  /**
   * Returns the last eight log lines, where an operator first looks for the reason of a failure.
   */
  private static String lastLines(TestNode node) {
    List<String> lines = node.logSinceStart().lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 8), lines.size()));
  }

  @Test
  @Tag("extended")
  void nodeLeadsAgainAfterItsWarmUpAndKeepsAnsweringWhileItDrains() {
    try (TestCluster cluster = TestCluster.of("phases", 3).embedded().start()) {
      TestNode node = cluster.node(2);
      cluster.awaitHealthy();
      cluster.client(0).putJson(Paths.bucket("seats"), "{\"consistency\":\"strong\"}").expect(200);
      node.term();
      node.env().put("AITTA_WARM_UP_READS", "40");
      node.env().put("AITTA_DRAIN_TIME", "10m");
      node.startAndAwaitReady();
      await("the warm-up").until(() -> node.client().get("/health/serving").status() == 200);
      await("leaderships").until(() -> NodeContents.metric(node, "aitta_raft_ranges_led") > 0);

      node.sendTerm();
      await("the drain")
          .until(() -> node.client().get("/health/serving").text().contains("is draining"));
      await("the handover").until(() -> NodeContents.metric(node, "aitta_raft_ranges_led") == 0);
      node.client().put(Paths.key("seats", "k"), "v").expect(204);
      node.client().put(Paths.key("carts", "k"), "v").expect(204);

      cluster.nodes().subList(0, 2).forEach(TestNode::term);
      assertThat(node.awaitExit()).as("exit code once no node could take over").isZero();
    }
  }
}
