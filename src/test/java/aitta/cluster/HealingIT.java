package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Owners become equal again by themselves: nothing here reads a key before it has to be there. */
@AcceptanceTest
class HealingIT {
  private static final int KEYS = 150;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private final String bucket = Paths.fresh("healing");

  /** Hints are refused past 1 MiB, so that most of what is missed is left to the exchanges. */
  @Test
  @FaultyCluster(nodes = 3)
  void whatANodeMissedAndNoHintKeptIsBroughtByExchangesAndThenTheyRest(Faults faults) {
    TestCluster cluster = faults.cluster();
    writeAll(cluster, 0, 50, "w=all");
    cluster.node(2).kill();
    TestCluster.awaitUnreachable(cluster.node(0), cluster.nodes().subList(2, 3));
    String large = "x".repeat(40_000);
    for (int i = 50; i < KEYS; i++) {
      cluster.client(i % 2).put(path(i) + "?timeout=30s", "v" + i + large).expect(204);
    }
    TestNode back = cluster.node(2);
    back.startAndAwaitReady();
    String list = "/v1/buckets/" + bucket + "/keys?timeout=30s";
    assertThat(back.client().get(list).expect(200).json().path("keys")).hasSize(KEYS);
    awaitAsFullAs(back, cluster.node(0));
    assertThat(counter(back, "keysRepaired")).as("keys brought by exchanges").isPositive();
    awaitSteady(cluster);
    for (int i = 0; i < KEYS; i++) {
      String etag = back.client().get(path(i)).expect(200).etag();
      assertThat(Holdings.of(back, path(i)))
          .hasSize(3)
          .allSatisfy(copy -> assertThat(copy.versions()).containsExactly(etag));
    }
  }

  @Test
  @FaultyCluster(nodes = 3)
  void rangeThatCannotCatchUpGoesOnWhenAnOperatorAcceptsTheLoss(Faults faults) {
    TestCluster cluster = faults.cluster();
    writeAll(cluster, 0, 20, "w=all");
    cluster.node(0).kill();
    TestNode wiped = cluster.node(2);
    wiped.kill();
    wiped.wipe();
    wiped.startAndAwaitReady();
    TestNode observer = cluster.node(1);
    await("what the fit owner has, brought to the other")
        .atMost(LIMIT)
        .until(() -> keys(wiped) >= 20 && keys(wiped) == keys(observer));
    assertThat(TestCluster.self(wiped).path("catchingUp").asInt()).isEqualTo(16);
    observer.client().get(path(1) + "?strict=true").expectProblem(503, "quorum-not-met");

    // No data is lost, as one owner has all of it. Logs that were in use may miss a majority.
    observer.client().post("/v1/cluster/repair?accept-loss=true&dry-run=true", "").expect(200);
    int range = observer.client().get(locate(1)).expect(200).json().path("range").asInt();
    observer
        .client()
        .post("/v1/cluster/repair?range=" + range + "&accept-loss=true", "")
        .expect(202);
    await("a strict read")
        .atMost(LIMIT)
        .until(() -> observer.client().get(path(1) + "?strict=true").status() == 200);
    assertThat(TestCluster.self(wiped).path("catchingUp").asInt()).isPositive();
  }

  /** The oldest node decides where stewards live, and nobody does so in its place. */
  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 4)
  void ownersGoOnAloneWhileTheNodeIsDeadWithoutWhichStewardsFindNoPlace(Faults faults) {
    TestCluster cluster = faults.cluster();
    TestNode oldest = cluster.node(0);
    TestNode away = cluster.node(3);
    TestNode observer = cluster.node(1);
    List<String> missed = new ArrayList<>();
    for (int i = 0; missed.size() < 20; i++) {
      if (!Holdings.owners(observer, bucket, "k" + i).contains(oldest.id())) {
        missed.add(path(i));
      }
    }
    away.kill();
    TestCluster.awaitUnreachable(observer, List.of(away));
    // The node that is no owner stands in for the one that is away. So its hints go with it.
    missed.forEach(path -> observer.client().put(path, "missed").expect(204));
    oldest.kill();
    away.startAndAwaitReady();

    for (String path : missed) {
      await("the copy of " + path + " at " + away.id())
          .atMost(LIMIT)
          .untilAsserted(
              () ->
                  assertThat(Holdings.of(observer, path))
                      .hasSize(3)
                      .allSatisfy(copy -> assertThat(copy.versions()).hasSize(1)));
    }
    assertThat(counter(observer, "keysRepaired")).as("keys brought by exchanges").isPositive();
    for (int round = 0; round < 2; round++) {
      String since = newestRun(observer);
      await("every range to be compared once more")
          .atMost(LIMIT)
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
      cluster.client(i % 3).put(path(i) + "?timeout=30s&" + query, "v" + i).expect(204);
    }
  }

  /** Until all its copies have caught up, and hold as many keys as those of the other. */
  private static void awaitAsFullAs(TestNode node, TestNode other) {
    await(node.id() + " to hold all keys")
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(
            () -> {
              assertThat(keys(node)).isEqualTo(keys(other));
              assertThat(TestCluster.self(node).path("catchingUp").asInt()).isZero();
            });
  }

  /** Without the strong objects of earlier tests, which exchanges do not bring. */
  private static long keys(TestNode node) {
    return Holdings.eventualKeys(node);
  }

  /**
   * Until every range is in sync, and all were compared once more with nothing to repair. An
   * exchange is counted when it ends: one that was under way may still count what another brought.
   */
  private static void awaitSteady(TestCluster cluster) {
    TestNode observer = cluster.node(0);
    await("all ranges in sync")
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(inSync(observer)).isEqualTo(16));
    AtomicReference<Counted> since = new AtomicReference<>(Counted.by(observer));
    await("a round of exchanges that repairs nothing")
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> {
              Counted now = Counted.by(observer);
              if (!now.sameAs(since.get())) {
                since.set(now);
              }
              return now.oldestRun().compareTo(since.get().newestRun()) > 0;
            });
    assertThat(inSync(observer)).isEqualTo(16);
  }

  /** What the exchanges of all ranges have done, and between when and when each was last run. */
  private record Counted(long compared, long repaired, String oldestRun, String newestRun) {
    static Counted by(TestNode observer) {
      return new Counted(
          counter(observer, "keysCompared"),
          counter(observer, "keysRepaired"),
          HealingIT.oldestRun(observer),
          HealingIT.newestRun(observer));
    }

    boolean sameAs(Counted before) {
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
