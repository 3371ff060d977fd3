package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Restarts a node in another zone and checks that replicas are rebalanced across the zones. */
final class ZoneChange {
  private static final int RANGES = 16;
  private static final int REPLICAS = 3;

  private ZoneChange() {}

  /**
   * Moves one of four nodes to a new zone, and waits until that node owns a replica of every range.
   */
  static void move(TestNode observer, TestNode changed, TestCluster cluster) {
    assertThat(changed.term()).as("exit code of %s after SIGTERM", changed.id()).isZero();
    changed.env().put("AITTA_ZONE", "elsewhere");
    changed.startAndAwaitReady();
    cluster.awaitAllUp();
    awaitShares(
        observer,
        shares -> assertThat(shares).as("replicas per node").containsEntry(changed.id(), RANGES));
  }

  /**
   * Waits until no range transfer is pending and the number of replicas per node satisfies {@code
   * expected}.
   */
  private static void awaitShares(TestNode observer, Consumer<Map<String, Integer>> expected) {
    await("the replica counts of the nodes, as " + observer.id() + " sees them")
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(() -> {
          Map<String, Integer> shares = new TreeMap<>();
          JsonNode ring = observer.client().get("/v1/cluster/ring").expect(200).json();
          for (JsonNode range : ring.path("ranges")) {
            assertThat(range.path("pending")).isEmpty();
            assertThat(range.path("owners")).hasSize(REPLICAS);
            range.path("owners").forEach(one -> shares.merge(one.asText(), 1, Integer::sum));
          }
          expected.accept(shares);
        });
  }
}
