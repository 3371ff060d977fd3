package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.Paths;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks listings on a cluster with one replica per range. Each page needs keys from all nodes, so
 * a listing must fail while any node is down.
 */
final class ScatterGatherListingCheck {
  private static final int KEYS = 300;

  private ScatterGatherListingCheck() {}

  static void expect(TestCluster cluster) {
    TestClient client = cluster.client(0);
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      String name = String.format("key-%03d", i);
      expected.add(name);
      client.put(Paths.key("b", name), "value").expect(204);
    }
    for (TestNode node : cluster.nodes()) {
      assertThat(all(node.client())).containsExactlyElementsOf(expected);
      assertThat(buckets(node.client())).contains("b");
    }
    TestNode lost = cluster.node(1);
    lost.kill();
    awaitRefused(client, "/v1/buckets/b/keys");
    awaitRefused(client, "/v1/buckets");
    client
        .get("/v1/buckets/b/keys?" + SHORT_TIMEOUT, "Accept", "application/x-ndjson")
        .expectProblem(503, "quorum-not-met");
    lost.startAndAwaitReady();
    await()
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> client.get("/v1/buckets/b/keys?" + SHORT_TIMEOUT).status() == 200);
    assertThat(all(client)).containsExactlyElementsOf(expected);
    lost.pause(); // The node is not marked unreachable yet, so the listing has to time out.
    try {
      client.get("/v1/buckets/b/keys?timeout=1s").expectProblem(503, "quorum-not-met");
    } finally {
      lost.resume();
    }
  }

  private static void awaitRefused(TestClient client, String path) {
    await()
        .untilAsserted(
            () -> client.get(path + "?" + SHORT_TIMEOUT).expectProblem(503, "quorum-not-met"));
  }

  private static List<String> all(TestClient client) {
    List<String> found = new ArrayList<>();
    String cursor = "";
    while (cursor != null) {
      JsonNode page = client.get("/v1/buckets/b/keys?limit=70" + cursor).expect(200).json();
      page.path("keys").forEach(key -> found.add(key.asText()));
      cursor = page.has("next") ? "&cursor=" + page.path("next").asText() : null;
    }
    List<String> streamed =
        client
            .get("/v1/buckets/b/keys", "Accept", "application/x-ndjson")
            .expect(200)
            .text()
            .lines()
            .map(line -> line.substring(8, line.length() - 2))
            .toList();
    assertThat(streamed).isEqualTo(found);
    return found;
  }

  private static List<String> buckets(TestClient client) {
    List<String> found = new ArrayList<>();
    client
        .get("/v1/buckets")
        .expect(200)
        .json()
        .path("buckets")
        .forEach(b -> found.add(b.asText()));
    return found;
  }
}
