package aitta.cluster;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Assertions about a ring of 16 ranges, for use after membership changes. */
public final class RingChecks {
  private static final int REPLICAS = 3;
  private static final int RANGES = 16;

  private RingChecks() {}

  /** Waits until the ring has exactly these members, no pending handoff, and balanced ownership. */
  public static void awaitAtTarget(TestNode observer, Set<String> members) {
    awaitAtTarget(observer, members, Math.min(REPLICAS, members.size()));
  }

  /** Waits for the same conditions in a ring whose replication factor is not the default. */
  public static void awaitAtTarget(TestNode observer, Set<String> members, int replicas) {
    await("the ring of " + members + ", as " + observer.id() + " sees it")
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(() -> {
          assertThat(TestCluster.statuses(observer).keySet()).isEqualTo(members);
          Map<String, Integer> shares = new TreeMap<>();
          for (JsonNode range :
              observer.client().get("/v1/cluster/ring").expect(200).json().path("ranges")) {
            assertThat(range.path("pending")).isEmpty();
            assertThat(range.path("owners")).hasSize(replicas);
            range.path("owners").forEach(one -> shares.merge(one.asText(), 1, Integer::sum));
          }
          assertThat(shares.keySet()).isEqualTo(members);
          double fair = (double) RANGES * replicas / members.size();
          int bound = (int) Math.max(Math.ceil(fair), Math.floor(1.05 * fair));
          assertThat(shares.values()).allSatisfy(n -> assertThat(n).isLessThanOrEqualTo(bound));
        });
  }

  /** Reads a path, retrying on 503: a replica may still be catching up just after a handoff. */
  public static Reply getWhenAvailable(TestNode node, String path) {
    String attempt =
        path.contains("timeout=") ? path : path + (path.contains("?") ? "&" : "?") + SHORT_TIMEOUT;
    Reply[] reply = new Reply[1];
    await("an answer of " + node.id())
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(() -> {
          reply[0] = node.client().get(attempt);
          return reply[0].status() != 503 && reply[0].status() != 429;
        });
    return reply[0];
  }

  /**
   * Waits until each key has exactly three replicas, which shows that former owners have dropped
   * their data.
   *
   * @param least the minimum number of keys expected
   * @param buckets all buckets in the cluster
   */
  public static void expectNoSurplusReplicas(TestNode observer, int least, String... buckets) {
    Set<String> keys = new HashSet<>();
    for (String bucket : buckets) {
      String path = Paths.bucket(bucket) + "/keys?limit=10000";
      observer
          .client()
          .get(path)
          .expect(200)
          .json()
          .path("keys")
          .forEach(k -> keys.add(bucket + k));
    }
    assertThat(keys).hasSizeGreaterThanOrEqualTo(least);
    await("former owners to drop their replicas")
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          long replicas = 0;
          for (JsonNode node :
              observer.client().get("/v1/cluster").expect(200).json().path("nodes")) {
            replicas += node.path("keys").asLong();
            assertThat(node.path("catchingUp").asInt()).isZero();
          }
          assertThat(replicas).isEqualTo((long) REPLICAS * keys.size());
        });
  }
}
