package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.RingChecks;
import aitta.cluster.Seeds;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.InsertWorkload;
import aitta.multijvm.workload.OrderedUpdateWorkload;
import aitta.multijvm.workload.OrderedUpdateWorkload.Port;
import aitta.multijvm.workload.Session;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the usual layouts of regions with the recommended timeouts, and prints the latencies that
 * one client sees. Latencies depend on the machine, so no test asserts them.
 */
@AcceptanceTest
@Tag("endurance")
@Tag("external")
class RegionLatencyIT {
  private static final int SMALL = 1 << 10;
  private static final int LARGE = 1 << 20;
  private static final int LARGE_KEYS = 16;

  private final Random random = Seeds.random("values");
  private RegionalCluster regions;
  private String layout;
  private String strong;

  @AfterEach
  void stop() {
    regions.close();
  }

  @Test
  void threePlusThree() throws IOException {
    measureLayout("eu=3,us=3");
  }

  @Test
  void threePlusTwo() throws IOException {
    measureLayout("eu=3,us=2");
  }

  @Test
  void threePlusThreePlusOne() throws IOException {
    measureLayout("eu=3,us=3,ap=1");
    measureEventual("ap", 20).print();
    measureStrong("ap", SMALL, 30).print();
  }

  @Test
  void raftCopesWithARoundTripOf150Millis() throws IOException {
    failOverAndCatchUp(150);
  }

  @Test
  void raftCopesWithARoundTripOf300Millis() throws IOException {
    failOverAndCatchUp(300);
  }

  @Test
  void busyRangesReturnToTheFirstRegionAfterAFailover() {
    start("eu=3,us=3,ap=1", 300);
    List<TestNode> us = regions.nodesIn("us");
    OrderedUpdateWorkload updates = new OrderedUpdateWorkload(us, Map.of(Port.HTTP, 8));
    try (Workers.Running<Integer> writers = updates.start()) {
      regions.nodesIn("eu").forEach(TestNode::pause);
      updates.markFaultStart();
      updates.awaitRecovery(writers);
      System.out.printf(
          "%s: failover in %d ms%n", layout, Collections.max(updates.recoveryMillis().values()));
      regions.awaitLeadersIn("us");
      regions.nodesIn("eu").forEach(TestNode::resume);
      regions.cluster().awaitAllUp();
      awaitFollowers();
      regions.awaitLeadersIn("eu");
      updates.finish(writers);
    }
    assertThat(updates.violations()).isEmpty();
  }

  private void start(String plan, int roundTripMillis) {
    layout = plan + " at " + roundTripMillis + " ms";
    regions =
        new RegionalCluster(
            Paths.fresh("region-latency"),
            plan,
            "aitta.request.timeout = 5s",
            "aitta.request.fallback-after = " + Math.max(250, 2 * roundTripMillis) + "ms",
            "aitta.storage.raft-log-size = 16MiB");
    regions.cluster().heap("512m");
    regions.start(Duration.ofMillis(roundTripMillis));
    TestNode first = regions.cluster().node(0);
    strong = first.client().createStrongBucket("strong");
    // The first request for a range makes it elect a leader.
    Workers.inParallel(100, i -> RingChecks.getWhenAvailable(first, Paths.key(strong, "k" + i)));
    regions.awaitLeadersIn("eu");
  }

  private void measureLayout(String plan) throws IOException {
    start(plan, 100);
    for (String region : List.of("eu", "us")) {
      measureEventual(region, 100); // Warm up the JIT compilers.
      measureEventual(region, 300).print();
      measureStrong(region, SMALL, 50).print();
    }
  }

  private void failOverAndCatchUp(int roundTripMillis) throws IOException {
    start("eu=3,us=2", roundTripMillis);
    List<TestNode> eu = regions.nodesIn("eu");
    List<TestNode> us = regions.nodesIn("us");
    measureStrong("eu", SMALL, 100).print();
    measureStrong("eu", LARGE, 50).print();
    measureStrong("us", LARGE, 10).print();

    // These keys share a range, whose Raft log is too small for the entries that us misses.
    regions.links().cut();
    eu.forEach(observer -> TestCluster.awaitUnreachable(observer, us));
    byte[] value = value(LARGE);
    for (int i = 0; i < 2 * LARGE_KEYS; i++) {
      eu.get(0).client().put(largeKey(i % LARGE_KEYS), value).expect(204);
    }
    Workers.Running<Void> largeWrites = Workers.start(1, worker -> keepWriting(eu.get(0), value));
    try (largeWrites;
        InsertWorkload inserts = new InsertWorkload(List.of(eu.get(0), us.get(0)), "", strong)) {
      regions.links().heal();
      awaitFollowers();

      // Every majority now needs both followers in us.
      List<TestNode> paused = eu.subList(1, 3);
      paused.forEach(TestNode::pause);
      inserts.awaitMore();
      for (int i = 0; i < LARGE_KEYS; i++) {
        assertThat(RingChecks.getWhenAvailable(us.get(0), largeKey(i)).expect(200).body())
            .isEqualTo(value);
      }
      regions.awaitLeadersIn("eu");
      paused.forEach(TestNode::resume);
      regions.cluster().awaitAllUp();
      awaitFollowers();
      regions.awaitLeadersIn("eu");
      await("the Raft terms to stay the same under load")
          .until(() -> {
            List<JsonNode> terms = RegionalCluster.raftGroups(eu.get(0)).findValues("term");
            inserts.awaitMore();
            return RegionalCluster.raftGroups(eu.get(0)).findValues("term").equals(terms);
          });
      assertThat(largeWrites.isDone())
          .as("whether the writer of large values has failed")
          .isFalse();
      inserts.finish();
      inserts.expectReadable(us.get(0));
    }
  }

  private String largeKey(int i) {
    return Paths.key(strong, "{large}" + i);
  }

  private Void keepWriting(TestNode node, byte[] value) {
    while (true) {
      Workers.think(Duration.ofMillis(500));
      assertThat(node.client().put(largeKey(LARGE_KEYS), value).status()).isIn(204, 429, 503);
    }
  }

  /** Waits until no follower needs a snapshot or lags by more than a few entries. */
  private void awaitFollowers() {
    long begun = System.nanoTime();
    await("all followers to catch up")
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() ->
            assertThat(RegionalCluster.raftGroups(regions.cluster().node(0)).findParents("state"))
                .isNotEmpty()
                .allMatch(follower ->
                    follower.path("state").asText().equals("following")
                        && follower.path("lag").asLong(Long.MAX_VALUE) < 5));
    System.out.printf(
        "%s: followers caught up in %.1f s%n", layout, (System.nanoTime() - begun) / 1e9);
  }

  private Latencies measureEventual(String region, int keys) throws IOException {
    String bucket = Paths.fresh("eventual");
    try (Latencies client = new Latencies(region, "eventual, 1 KiB")) {
      for (int i = 0; i < keys; i++) {
        String path = Paths.key(bucket, "k" + i);
        client.send("read absent key", "GET", path, null).expect(404);
        client.send("write new key", "PUT", path, value(SMALL));
        client.send("overwrite", "PUT", path, value(SMALL));
        String context = client.send("read", "GET", path, null).context();
        client.send("overwrite with context", "PUT", path, value(SMALL), "Aitta-Context", context);
        client.send("delete", "DELETE", path, null);
      }
      return client;
    }
  }

  private Latencies measureStrong(String region, int bytes, int keys) throws IOException {
    try (Latencies client = new Latencies(region, "strong, " + (bytes >> 10) + " KiB")) {
      for (int i = 0; i < keys; i++) {
        String path = Paths.key(strong, "k" + i);
        client.send("write", "PUT", path, value(bytes));
        client.send("read", "GET", path, null).expect(200);
      }
      return client;
    }
  }

  private byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return value;
  }

  /** A client that sends each request to a random node of its region, and records the latency. */
  private final class Latencies implements AutoCloseable {
    private final Session session = new Session();
    private final Map<String, List<Double>> millis = new LinkedHashMap<>();
    private final List<TestNode> nodes;
    private final String title;

    Latencies(String region, String kind) {
      nodes = regions.nodesIn(region);
      title = layout + ", client in " + region + ", " + kind;
    }

    Reply send(String operation, String method, String path, byte[] body, String... headers)
        throws IOException {
      TestNode node = nodes.get(random.nextInt(nodes.size()));
      long begun = System.nanoTime();
      Reply reply = session.exchange(node, method, path, body, headers);
      millis
          .computeIfAbsent(operation, any -> new ArrayList<>())
          .add((System.nanoTime() - begun) / 1e6);
      assertThat(reply.status()).as("%s", reply).isIn(200, 204, 300, 404);
      return reply;
    }

    void print() {
      System.out.println(title);
      millis.forEach((operation, all) -> {
        List<Double> sorted = all.stream().sorted().toList();
        int count = sorted.size();
        System.out.printf(
            "  %-22s %4d requests, p50 %6.1f ms, p99 %6.1f ms%n",
            operation, count, sorted.get(count / 2), sorted.get((count * 99 - 1) / 100));
      });
    }

    @Override
    public void close() throws IOException {
      session.close();
    }
  }
}
