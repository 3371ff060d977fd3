package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks the Prometheus metrics and request ids of real nodes. */
@ExtendWith(SharedCluster.class)
class MetricsIT {
  private static final Pattern NAME = Pattern.compile("(?m)^# TYPE (aitta_[a-z0-9_]+) ");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `(aitta_[a-z0-9_]+)` \\|");

  @Test
  void nodesExportEveryDocumentedMetric(TestCluster cluster) throws IOException {
    TestClient client = cluster.client(0);
    String path = Paths.key("metrics", Paths.fresh("key"));
    client.put(path, "value").expect(204);
    client.get(path).expect(200);
    Reply answer = client.get("/metrics").expect(200);
    assertThat(answer.requireHeader("Content-Type")).startsWith("text/plain");
    Set<String> exported = names(NAME, answer.text());
    Set<String> documented = names(ROW, Files.readString(Path.of("src/site/markdown/metrics.md")));
    documented.removeAll(exported);
    // These series are absent until the node has stored a hint, raised an alert or got a quota.
    assertThat(documented)
        .filteredOn(name -> !name.startsWith("aitta_token_")) // This cluster has no tokens.
        .isSubsetOf(
            "aitta_alerts",
            "aitta_hint_held",
            "aitta_hint_delivered_total",
            "aitta_quota_used_bytes",
            "aitta_quota_limit_bytes",
            "aitta_quota_refusals_total");
    assertThat(number(answer.text(), "aitta_node_ready")).isEqualTo(1);
    assertThat(number(answer.text(), "aitta_journal_fsync_seconds_count")).isPositive();
    String up = "aitta_membership_nodes\\{status=\"up\"\\}";
    await("all nodes to be up")
        .untilAsserted(() -> assertThat(number(client.get("/metrics").text(), up)).isEqualTo(3));
  }

  @Test
  void writesOfClientsAreCounted(TestCluster cluster) {
    TestClient client = cluster.client(1);
    String series = "aitta_http_requests_seconds_count\\{kind=\"write\",status=\"204\"\\}";
    String path = Paths.key("metrics", Paths.fresh("key"));
    client.put(path, "value").expect(204);
    double before = number(client.get("/metrics").text(), series);
    client.put(path, "value").expect(204);
    client.put(path, "value").expect(204);
    assertThat(number(client.get("/metrics").text(), series)).isEqualTo(before + 2);
    await()
        .untilAsserted(() ->
            assertThat(number(client.get("/metrics").text(), "aitta_replica_keys")).isPositive());
  }

  @Test
  void everyNodeEchoesTheRequestId(TestCluster cluster) {
    for (TestNode node : cluster.nodes()) {
      Reply answer =
          node.client().get(Paths.key("metrics", "none"), "X-Request-Id", "from-the-client");
      assertThat(answer.requireHeader("X-Request-Id")).isEqualTo("from-the-client");
    }
  }

  private static Set<String> names(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  static double number(String text, String series) {
    return Pattern.compile("(?m)^" + series + " ([0-9.eE+-]+)$")
        .matcher(text)
        .results()
        .mapToDouble(found -> Double.parseDouble(found.group(1)))
        .findFirst()
        .orElseThrow(
            () -> new AssertionError("the metric " + series + " is missing from: " + text));
  }
}
