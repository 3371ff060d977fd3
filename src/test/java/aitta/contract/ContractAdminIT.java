package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.codec.FeatureLevel;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests the HTTP API for administration: settings, backups, bulk operations, metrics and
 * unsupported requests.
 */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ContractAdminIT {
  private static final String[] JSON = {"Content-Type", "application/json"};

  private final TestCluster cluster;
  private final TestClient client;
  private final String bucket = Paths.fresh("rest");

  ContractAdminIT(TestCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client(0);
  }

  @Test
  void settingChangePropagatesToAllNodesAndCanBeReset() {
    JsonNode before = client.get("/v1/cluster/settings").expect(200).json();
    client.putJson("/v1/cluster/settings", "{\"repair.concurrency\":3}").expect(200);
    client
        .putJson("/v1/cluster/settings", "{\"repair.concurrency\":2,\"no.such\":1}")
        .expectProblem(400, "invalid-request");
    for (TestNode node : cluster.nodes()) {
      await("settings of " + node.id())
          .until(() ->
              node.client().get("/v1/cluster/settings").json().path("repair.concurrency").asInt()
                  == 3);
    }
    client.putJson("/v1/cluster/settings", "{\"repair.concurrency\":null}").expect(200);
    await().until(() -> client.get("/v1/cluster/settings").json().equals(before));
  }

  @Test
  void newClusterHasTheNewestFeatureLevelSoFinalizingChangesNothing() {
    JsonNode upgrade = client.get("/v1/cluster").json().path("upgrade");
    assertThat(upgrade.path("level").asInt()).isEqualTo(FeatureLevel.NEWEST.number());
    assertThat(client.post("/v1/cluster/finalize-upgrade", "").expect(200).json())
        .isEqualTo(upgrade);
  }

  @Test
  void dryRunsAndRefusedPlansLeaveTheReplicationPlanUnchanged() {
    Reply dryRun = client.putJson("/v1/cluster/replicas?dry-run=true", "{\"plan\":\"2\"}");
    assertThat(dryRun.expect(200).json().path("rangesChanging").asInt()).isEqualTo(16);
    client
        .putJson("/v1/cluster/replicas", "{\"plan\":\"mars=3\"}")
        .expectProblem(409, "membership-conflict");
    JsonNode report = client.get("/v1/cluster/replicas").expect(200).json();
    assertThat(report.path("plan").asText()).isEqualTo("3");
    assertThat(report.path("rangesChanging").asInt()).isZero();
  }

  @Test
  void backupAndRestoreEndpointsReportSuccessAndErrors() throws IOException {
    String name = Paths.fresh("by-hand");
    String body = "{\"name\":\"" + name + "\"}";
    Reply begun = client.post("/v1/cluster/backup", body, JSON).expect(202);
    assertThat(begun.json().path("name").asText()).isEqualTo(name);
    await()
        .until(() ->
            client
                .get("/v1/cluster/backup/" + name)
                .expect(200)
                .json()
                .path("state")
                .asText()
                .equals("done"));
    client.post("/v1/cluster/backup", body, JSON).expectProblem(409, "backup-conflict");
    assertThat(
            client
                .get("/v1/cluster/backup")
                .expect(200)
                .json()
                .path("backups")
                .findValuesAsText("name"))
        .contains(name);
    // A file in place of a backup's folder makes the storage fail.
    Path share =
        Path.of(client.get("/v1/cluster/backup/" + name).json().at("/nodes/0/path").asText());
    Path obstacle = Files.createFile(share.getParent().resolveSibling("blocked"));
    client
        .post("/v1/cluster/backup", "{\"name\":\"blocked\",\"every\":\"2s\"}", JSON)
        .expectProblem(409, "backup-failed");
    Files.delete(obstacle);
    client.get("/v1/cluster/backup/never").expectProblem(404, "not-found");
    client
        .post(
            "/v1/cluster/restore?merge=true",
            "nonsense",
            "Content-Type",
            "application/octet-stream")
        .expectProblem(400, "invalid-request");
  }

  @Test
  void keysAreListedInEveryFormatAndDeletedByPrefix() {
    String keys = Paths.bucket(bucket) + "/keys";
    StringBuilder puts = new StringBuilder();
    for (int i = 0; i < 5; i++) {
      String put = "{\"op\":\"put\",\"bucket\":\"%s\",\"key\":\"k%d\",\"value\":\"cnll\"}";
      puts.append(i == 0 ? "" : ",").append(put.formatted(bucket, i));
    }
    String body = "{\"operations\":[" + puts + "]}";
    String batch = "/v1/batch?r=one&w=all&strict=true&timeout=60s";
    Reply done = client.post(batch, body, JSON).expect(200);
    assertThat(done.json().path("results").findValuesAsText("status")).containsOnly("204");
    await().until(() -> client.get(keys).json().path("keys").size() == 5);

    JsonNode first = client.get(keys + "?after=k0&limit=2&include=value").expect(200).json();
    assertThat(first.path("keys").findValuesAsText("key")).containsExactly("k1", "k2");
    assertThat(first.path("keys").findValuesAsText("value")).containsExactly("cnll", "cnll");
    JsonNode rest =
        client.get(keys + "?limit=9&include=meta&cursor=" + first.path("next").asText()).json();
    assertThat(rest.path("keys").findValuesAsText("key")).containsExactly("k3", "k4");
    assertThat(rest.path("keys").findValuesAsText("size")).containsOnly("3");
    Reply lines = client.get(keys, "Accept", "application/x-ndjson").expect(200);
    assertThat(lines.text().lines()).hasSize(5).startsWith("{\"key\":\"k0\"}");

    String mine = "/v1/buckets?prefix=" + bucket;
    assertThat(client.get(mine + "&limit=1&timeout=60s").json().path("buckets")).hasSize(1);
    assertThat(client.get("/v1/buckets?limit=1&after=" + bucket).json().path("buckets").toString())
        .doesNotContain(bucket + "\"");
    JsonNode page = client.get("/v1/buckets?limit=1").expect(200).json();
    if (page.has("next")) { // There is a next page only if another test has created a bucket.
      client.get("/v1/buckets?limit=1&cursor=" + page.path("next").asText()).expect(200);
    }

    String place = client.delete(keys + "?prefix=k").expect(202).requireHeader("Location");
    assertThat(place).startsWith("/v1/buckets/" + bucket + "/deletions/");
    await().until(() -> client.get(place).json().path("state").asText().equals("done"));
    assertThat(client.get(place).json().path("deleted").asInt()).isEqualTo(5);
  }

  @Test
  void unsupportedMethodsAndHttpVersionsReturnProblemDocuments() throws IOException {
    client.send("BREW", "/v1/cluster", null).expectProblem(501, "not-implemented");
    List<String> said = new ArrayList<>();
    try (RawHttpConnection connection = cluster.node(0).connect()) {
      connection.send("GET /health/live HTTP/3.7\r\nHost: localhost\r\n\r\n");
      said.add(connection.read().expectProblem(505, "version-not-supported").text());
    }
    try (RawHttpConnection connection = cluster.node(0).connect()) {
      connection.send("GET /v1/buckets/b/keys HTTP/1.0\r\nAccept: application/x-ndjson\r\n\r\n");
      said.add(connection.read().expectProblem(426, "upgrade-required").text());
    }
    assertThat(said).hasSize(2);
  }

  @Test
  void everyNodeServesTheOpenApiDocumentAndTheConsole() {
    for (TestNode node : cluster.nodes()) {
      JsonNode document = node.client().get("/v1/openapi.json").expect(200).json();
      assertThat(document.path("openapi").asText()).startsWith("3.1");
      assertThat(node.client().get("/").expect(200).text()).contains("<title>");
      node.client().get("/console/main.js").expect(200);
      node.client().head("/metrics").expect(200);
    }
    String removal = "/v1/cluster/nodes/n2/remove?dry-run=true";
    client.post(removal, "").expectProblem(409, "membership-conflict");
    client.post("/v1/cluster/nodes/n2/remove?dry-run=true&force=true", "").expect(200);
  }

  @Test
  void documentedMetricsMatchTheExportedMetrics() throws IOException {
    Map<String, String> existing =
        found(
            "^# TYPE (aitta_[a-z0-9_]+) (counter|gauge|histogram)$",
            client.get("/metrics").expect(200).text());
    Map<String, String> documented =
        found(
            "^\\| `(aitta_[a-z0-9_]+)` \\| (counter|gauge|histogram) \\|",
            Files.readString(Path.of("src/site/markdown/metrics.md")));
    Map<String, String> deprecated =
        Map.of(
            "aitta_coordinator_stand_ins_total", "counter",
            "aitta_log_ranges_led", "gauge",
            "aitta_log_open_requests", "gauge",
            "aitta_log_entries_total", "counter",
            "aitta_log_requests_total", "counter");
    assertThat(existing).containsAllEntriesOf(deprecated);
    existing.keySet().removeAll(deprecated.keySet());
    assertThat(documented).containsAllEntriesOf(existing);
    documented.keySet().removeAll(existing.keySet());
    // No node has been down, so the metrics for alerts, hints and quotas may have no series yet.
    assertThat(documented.keySet())
        .filteredOn(name -> !name.startsWith("aitta_token_")) // This cluster has no tokens.
        .isSubsetOf(
            "aitta_alerts",
            "aitta_hint_held",
            "aitta_hint_delivered_total",
            "aitta_quota_used_bytes",
            "aitta_quota_limit_bytes",
            "aitta_quota_refusals_total");
  }

  private static Map<String, String> found(String pattern, String text) {
    Map<String, String> found = new TreeMap<>();
    Pattern.compile(pattern, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .forEach(one -> found.put(one.group(1), one.group(2)));
    return found;
  }
}
