package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that replicas converge through anti-entropy. The tests do not read a key before it must
 * have been repaired, so read repair cannot hide a failure.
 */
@AcceptanceTest
class HealingIT {
  private static final int KEYS = 150;
  private final String bucket = Paths.fresh("healing");

  /** Hints are limited to 1 MiB here, so anti-entropy has to repair most of the missed writes. */
  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  @Tag("endurance")
  void antiEntropyRepairsMissedWritesThatHaveNoHints(Faults faults) {
    TestCluster cluster = faults.cluster();
    writeAll(cluster, 0, 50, "w=all");
    cluster.node(2).kill();
    TestCluster.awaitUnreachable(cluster.node(0), cluster.nodes().subList(2, 3));
    String large = "x".repeat(40_000);
    for (int i = 50; i < KEYS; i++) {
      cluster.client(i % 2).put(path(i), "v" + i + large).expect(204);
    }
    TestNode back = cluster.node(2);
    back.startAndAwaitReady();
    String list = "/v1/buckets/" + bucket + "/keys";
    assertThat(back.client().get(list).expect(200).json().path("keys")).hasSize(KEYS);
    awaitSameKeyCount(back, cluster.node(0));
    await("a finished exchange to report the keys that anti-entropy repaired")
        .pollInterval(Duration.ofMillis(200))
        .until(() -> counter(back, "keysRepaired") > 0);
    awaitSteady(cluster);
    for (int i = 0; i < KEYS; i++) {
      String etag = back.client().get(path(i)).expect(200).etag();
      assertThat(NodeContents.of(back, path(i)))
          .hasSize(3)
          .allSatisfy(copy -> assertThat(copy.versions()).containsExactly(etag));
    }
  }

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void rangeThatCannotCatchUpServesAgainAfterAnOperatorAcceptsDataLoss(Faults faults) {
    TestCluster cluster = faults.cluster();
    writeAll(cluster, 0, 20, "w=all");
    cluster.node(0).kill();
    TestNode wiped = cluster.node(2);
    wiped.kill();
    wiped.wipe();
    wiped.startAndAwaitReady();
    TestNode observer = cluster.node(1);
    await("the wiped owner to receive the keys of the intact owner")
        .until(() -> keys(wiped) >= 20 && keys(wiped) == keys(observer));
    await("the status report of the wiped owner, which may be a few seconds old")
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(
            () -> assertThat(TestCluster.self(wiped).path("catchingUp").asInt()).isEqualTo(16));
    observer
        .client()
        .get(path(1) + "?strict=true&" + SHORT_TIMEOUT)
        .expectProblem(503, "quorum-not-met");

    // No data is lost, because one owner has all of it. The dry run's report is not checked,
    // because it may list Raft groups of earlier tests that have lost their majority.
    observer.client().post("/v1/cluster/repair?accept-loss=true&dry-run=true", "").expect(200);
    int range = observer.client().get(locate(1)).expect(200).json().path("range").asInt();
    observer
        .client()
        .post("/v1/cluster/repair?range=" + range + "&accept-loss=true", "")
        .expect(202);
    await("a strict read")
        .until(
            () -> observer.client().get(path(1) + "?strict=true&" + SHORT_TIMEOUT).status() == 200);
    assertThat(TestCluster.self(wiped).path("catchingUp").asInt()).isPositive();
  }

  /**
   * The oldest node runs the shard coordinator, which places the actors that schedule anti-entropy.
   * No other node takes over that role while the oldest node is dead.
   */
  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 4)
  void antiEntropyContinuesWhileTheShardCoordinatorIsDead(Faults faults) {
    TestCluster cluster = faults.cluster();
    TestNode oldest = cluster.node(0);
    TestNode away = cluster.node(3);
    TestNode observer = cluster.node(1);
    List<String> missed = new ArrayList<>();
    for (int i = 0; missed.size() < 20; i++) {
      if (!NodeContents.owners(observer, bucket, "k" + i).contains(oldest.id())) {
        missed.add(path(i));
      }
    }
    away.kill();
    TestCluster.awaitUnreachable(observer, List.of(away));
    // The oldest node does not own these keys, so it is their fallback node. Killing it makes the
    // hints unavailable.
    missed.forEach(path -> observer.client().put(path, "missed").expect(204));
    oldest.kill();
    away.startAndAwaitReady();

    for (String path : missed) {
      await("the copy of " + path + " at " + away.id())
          .untilAsserted(() ->
              assertThat(NodeContents.of(observer, path))
                  .hasSize(3)
                  .allSatisfy(copy -> assertThat(copy.versions()).hasSize(1)));
    }
    assertThat(counter(observer, "keysRepaired")).as("keys repaired by anti-entropy").isPositive();
    for (int round = 0; round < 2; round++) {
      String since = newestRun(observer);
      await("every range to be compared once more")
          .pollInterval(Duration.ofMillis(500))
          .until(() -> oldestRun(observer).compareTo(since) > 0);
    }
    for (JsonNode range : ranges(observer)) {
      boolean waits = range.path("waitingFor").toString().equals("[\"" + oldest.id() + "\"]");
      assertThat(range.path("inSync").asBoolean()).as("%s", range).isNotEqualTo(waits);
    }
  }

  private void writeAll(TestCluster cluster, int from, int to, String query) {
    for (int i = from; i < to; i++) {
      cluster.client(i % 3).put(path(i) + "?" + query, "v" + i).expect(204);
    }
  }

  /** Waits until {@code node} has caught up and holds as many keys as {@code other}. */
  private static void awaitSameKeyCount(TestNode node, TestNode other) {
    await(node.id() + " to hold all keys")
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(() -> {
          assertThat(keys(node)).isEqualTo(keys(other));
          assertThat(TestCluster.self(node).path("catchingUp").asInt()).isZero();
        });
  }

  /**
   * Counts only keys of eventual buckets, because anti-entropy does not repair the strong buckets
   * that earlier tests left behind.
   */
  private static long keys(TestNode node) {
    return NodeContents.eventualKeys(node);
  }

  /**
   * Waits until every range is in sync and one more anti-entropy round has found nothing to repair.
   * The extra round is needed because an anti-entropy exchange updates the counters only when it
   * finishes. An exchange that was still running may count keys that another exchange has already
   * repaired.
   */
  private static void awaitSteady(TestCluster cluster) {
    TestNode observer = cluster.node(0);
    await("all ranges in sync")
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(inSync(observer)).isEqualTo(16));
    AtomicReference<RepairCounters> since = new AtomicReference<>(RepairCounters.by(observer));
    await("a round of exchanges that repairs nothing")
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          RepairCounters now = RepairCounters.by(observer);
          if (!now.sameAs(since.get())) {
            since.set(now);
          }
          return now.oldestRun().compareTo(since.get().newestRun()) > 0;
        });
    assertThat(inSync(observer)).isEqualTo(16);
  }

  /** Anti-entropy counters summed over all ranges, and the oldest and newest last-run times. */
  private record RepairCounters(long compared, long repaired, String oldestRun, String newestRun) {
    static RepairCounters by(TestNode observer) {
      return new RepairCounters(
          counter(observer, "keysCompared"),
          counter(observer, "keysRepaired"),
          HealingIT.oldestRun(observer),
          HealingIT.newestRun(observer));
    }

    boolean sameAs(RepairCounters before) {
      return compared == before.compared && repaired == before.repaired;
    }
  }

  private static String oldestRun(TestNode observer) {
    String oldest = "9";
    for (JsonNode range : ranges(observer)) {
      String run = range.path("lastRun").asText("");
      oldest = run.compareTo(oldest) < 0 ? run : oldest;
    }
    return oldest;
  }

  private static String newestRun(TestNode observer) {
    String newest = "";
    for (JsonNode range : ranges(observer)) {
      String run = range.path("lastRun").asText("");
      newest = run.compareTo(newest) > 0 ? run : newest;
    }
    return newest;
  }

  private static int inSync(TestNode observer) {
    int count = 0;
    for (JsonNode range : ranges(observer)) {
      count += range.path("inSync").asBoolean() ? 1 : 0;
    }
    return count;
  }

  private static long counter(TestNode observer, String name) {
    long sum = 0;
    for (JsonNode range : ranges(observer)) {
      sum += range.path(name).asLong();
    }
    return sum;
  }

  private static JsonNode ranges(TestNode observer) {
    JsonNode ranges = observer.client().get("/v1/cluster/repair").expect(200).json().path("ranges");
    assertThat(ranges).hasSize(16);
    return ranges;
  }

  private String locate(int i) {
    return "/v1/cluster/locate?bucket=" + bucket + "&key=k" + i;
  }

  private String path(int i) {
    return Paths.key(bucket, "k" + i);
  }
}
