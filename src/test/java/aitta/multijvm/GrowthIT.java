package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Grows a one-node cluster to two nodes. The test raises the handoff rate at run time; at the
 * initial rate, the handoff would not finish before the test times out.
 *
 * <p>Both nodes are then killed just after some ranges have gained their second owner. No third
 * node can confirm that the first owner lost no data, but the cluster must still recover without an
 * operator.
 */
@AcceptanceTest
@Tag("extended")
class GrowthIT {
  private static final int KEYS = 320;
  private static final int RANGES = 64;

  @Test
  @FaultyCluster(
      nodes = 1,
      discardAfterTest = true,
      settings = "AITTA_RANGES=" + RANGES,
      config = {"aitta.handoff.rate = 64KiB", "aitta.handoff.concurrency = 1"})
  void clusterGrowsToTwoNodesAlthoughBothCrashDuringHandoff(Faults faults) {
    TestCluster cluster = faults.cluster();
    for (int i = 0; i < KEYS; i++) {
      cluster.client(0).put(path(i), value(i)).expect(204);
    }
    cluster.allowGrowth();
    TestNode first = cluster.node(0);
    TestNode second = cluster.addNode("n2");
    second.env().put("AITTA_ZONE", "north");
    second.env().put("AITTA_WEIGHT", "2");
    second.startAndAwaitReady();
    await("the first range transfer to start").until(() -> transfersInProgress(first) == 1);

    change(first, "handoff.concurrency", "5");
    await("five concurrent transfers").until(() -> transfersInProgress(first) == 5);
    awaitProgress(first);
    change(second, "handoff.rate", "\"4MiB\"");
    awaitDecided(first, 20);
    cluster.killAll();
    cluster.nodes().forEach(TestNode::start);
    TestNode.awaitAllReady(cluster.nodes());

    change(first, "handoff.rate", "\"1GiB\"");
    awaitAllShared(second);
    for (TestNode node : cluster.nodes()) {
      awaitCaughtUp(node);
    }
    for (int i = 0; i < KEYS; i++) {
      Reply reply = cluster.client(i % 2).get(path(i) + "?strict=true&r=all");
      assertThat(reply.expect(200).text()).isEqualTo(value(i));
    }
    cluster.nodes().forEach(GrowthIT::expectBothListedAndDeparturesRefused);
  }

  private static void expectBothListedAndDeparturesRefused(TestNode asked) {
    TestClient client = asked.client();
    JsonNode nodes = client.get("/v1/cluster").expect(200).json().path("nodes");
    assertThat(nodes.get(1).path("zone").asText()).isEqualTo("north");
    assertThat(nodes.get(1).path("weight").asDouble()).isEqualTo(2);
    client.post("/v1/cluster/nodes/nobody/leave", "").expect(404);
    Reply tooFew = client.post("/v1/cluster/nodes/n2/leave", "").expect(409);
    assertThat(tooFew.text()).contains("membership-conflict", "1 nodes left (n1)");
    client.post("/v1/cluster/nodes/n2/leave?dry-run=true&force=true", "").expect(200);
    Reply alive = client.post("/v1/cluster/nodes/n2/remove?dry-run=true", "").expect(409);
    assertThat(alive.text()).contains("membership-conflict");
  }

  private static String path(int key) {
    return Paths.key("growth", "k" + key);
  }

  private static String value(int key) {
    return key + "x".repeat(100_000);
  }

  private static void change(TestNode asked, String setting, String value) {
    String json = "{\"" + setting + "\":" + value + "}";
    asked.client().putJson("/v1/cluster/settings", json).expect(200);
  }

  private static JsonNode transfers(TestNode observer) {
    return observer.client().get("/v1/cluster").expect(200).json().path("transfers");
  }

  /**
   * Waits until some transfer has made progress, and validates every transfer report on the way.
   */
  private static void awaitProgress(TestNode observer) {
    Map<Integer, Long> before = new HashMap<>();
    await("a transfer to make progress")
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          boolean more = false;
          for (JsonNode one : transfers(observer)) {
            expectConsistent(one);
            long done = one.path("bytesDone").asLong();
            Long first = before.putIfAbsent(one.path("range").asInt(), done);
            more |= first != null && done > first;
          }
          return more;
        });
  }

  private static void expectConsistent(JsonNode transfer) {
    assertThat(transfer.path("from").asText()).isEqualTo("n1");
    assertThat(transfer.path("to").asText()).isEqualTo("n2");
    long done = transfer.path("bytesDone").asLong(-1);
    long total = transfer.path("bytesTotal").asLong(-1);
    long rate = transfer.path("bytesPerSecond").asLong(-1);
    assertThat(done).as(transfer.toString()).isBetween(0L, total);
    assertThat(rate).as(transfer.toString()).isBetween(0L, done == 0 ? 0 : Long.MAX_VALUE);
    if (rate == 0) {
      assertThat(transfer.path("etaSeconds").isNumber()).as(transfer.toString()).isFalse();
    } else {
      assertThat(transfer.path("etaSeconds").asLong(-1))
          .as(transfer.toString())
          .isEqualTo((total - done + rate - 1) / rate);
    }
  }

  /** Counts the range transfers that are still incomplete. */
  private static long transfersInProgress(TestNode observer) {
    long count = 0;
    for (JsonNode one : transfers(observer)) {
      count += one.path("bytesDone").asLong() < one.path("bytesTotal").asLong() ? 1 : 0;
    }
    return count;
  }

  /**
   * Waits until the node's log, since the node last started, reports two owners for at least {@code
   * ranges} ranges.
   */
  private static void awaitDecided(TestNode first, int ranges) {
    await(ranges + " ranges with two owners, as " + first.id() + " has decided")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> decided(first) >= ranges);
  }

  private static int decided(TestNode first) {
    return first.logSinceStart().split("owners=\\[n1, n2]", -1).length - 1;
  }

  private static void awaitAllShared(TestNode observer) {
    await("all ranges with two owners, as " + observer.id() + " sees it")
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(() ->
            assertThat(observer.client().get("/v1/cluster/ring").expect(200).json().path("ranges"))
                .hasSize(RANGES)
                .allSatisfy(range -> assertThat(range.path("owners")).hasSize(2)));
  }

  private static void awaitCaughtUp(TestNode observer) {
    await("all replicas to have caught up, as " + observer.id() + " sees it")
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(() -> {
          JsonNode nodes = observer.client().get("/v1/cluster").expect(200).json().path("nodes");
          assertThat(nodes.findValuesAsText("id")).isEqualTo(List.of("n1", "n2"));
          assertThat(nodes).allSatisfy(n -> assertThat(n.path("catchingUp").asInt(1)).isZero());
        });
  }
}
