package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.Value;
import aitta.client.error.QuotaExceededException;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.core.model.Key;
import aitta.core.quota.Charges;
import aitta.server.frontend.redis.RespClient;
import aitta.testing.TestClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests quotas against real nodes, through both protocols, the client and the command line. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class QuotaIT {
  private final TestCluster cluster;
  private final List<TestClient> nodes;
  private final TestClient http;
  private final AittaClient client;
  private final String stem = Paths.fresh("quota");

  QuotaIT(TestCluster cluster) {
    this.cluster = cluster;
    this.nodes = IntStream.range(0, 3).mapToObj(cluster::client).toList();
    this.http = nodes.get(0);
    // The client stays with the node of http, because other nodes list a change slightly later.
    this.client = TestClients.builder().node(cluster.node(0).url()).followRing(false).build();
  }

  @AfterEach
  void removeQuotasAndTheirAlert() {
    try (client) {
      client.cluster().quotas().quotas().forEach(one -> client.cluster().removeQuota(one.scope()));
    }
    for (TestClient node : nodes) {
      await().until(() -> !node.get("/metrics").text().matches("(?s).*(quota=|kind=\"quota\").*"));
    }
  }

  private void awaitEverywhere(String text) {
    nodes.forEach(node ->
        await().until(() -> node.get("/v1/cluster/quotas").text(), all -> all.contains(text)));
  }

  private void freeze(String scope) {
    client.cluster().setQuota(scope, 0);
    awaitEverywhere("\"reached\":true");
  }

  @Test
  void usageOfBothEnginesRefusesWritesUntilDataIsDeleted() {
    String eventual = Paths.key(stem + "-e", "k");
    String strong = Paths.key(http.createStrongBucket(stem + "-s"), "k");
    http.put(eventual + "?w=all", "x".repeat(5000)).expect(204);
    http.put(strong + "/map/f", "x".repeat(99)).expect(204);
    http.put(Paths.key(stem, "outside"), "x").expect(204);
    long used =
        5100
            + 2 * (Charges.KEY_BYTES + Charges.BUCKET_BYTES)
            + Charges.MEMBER_BYTES
            + Charges.PROPERTIES_BYTES;
    http.putJson("/v1/cluster/quotas/prefix=" + stem + "-", "{\"limitBytes\":4000}").expect(204);
    awaitEverywhere("\"usedBytes\":" + used + ",\"reached\":true,\"staleRanges\":0");

    for (TestClient node : nodes) {
      assertThat(node.put(eventual, "y").expectProblem(507, "quota-exceeded").text())
          .contains(used + " bytes", "4000 bytes", "aitta quota set");
      node.put(strong + "/map/g", "y").expectProblem(507, "quota-exceeded");
    }
    http.get(eventual).expect(200);
    http.post(strong + "/touch?ttl=1h", "").expect(204);
    http.put(Paths.key(stem, "outside"), "y").expect(204);
    http.delete(Paths.bucket(stem + "-e")).expect(204);
    assertThat(http.get("/metrics").text())
        .contains("aitta_quota_used_bytes{quota=\"prefix=" + stem + "-\"} " + used)
        .contains("aitta_quota_limit_bytes{quota=\"prefix=" + stem + "-\"} 4000")
        .contains("aitta_quota_refusals_total{quota=\"prefix=" + stem + "-\"} 2");
    await().until(() -> http.get("/v1/cluster").text().contains("\"kind\":\"quota\""));

    http.delete(eventual).expect(204);
    awaitEverywhere("\"reached\":false");
    http.put(eventual, "y").expect(204);
  }

  @Test
  void anotherNodeRemovesAQuotaAsSoonAsItIsSet() {
    String quota = "/v1/cluster/quotas/bucket=" + stem;
    nodes.get(1).putJson(quota, "{\"limitBytes\":0}").expect(204);
    http.delete(quota).expect(204);
    nodes.get(2).delete(quota).expectProblem(404, "not-found");
  }

  @Test
  void everyNodeRepeatsTheResponseToAnAppliedWrite() {
    String bucket = http.createStrongBucket(stem);
    String add = Paths.key(bucket, "k") + "/add?number=1";
    http.post(add, "", "Idempotency-Key", "first").expect(200);
    freeze("bucket=" + bucket);
    for (TestClient node : nodes) {
      node.post(add, "", "Idempotency-Key", "first").expect(200);
      node.post(add, "", "Idempotency-Key", "second").expectProblem(507, "quota-exceeded");
    }
    String batch =
        """
        {"operations":[{"op":"delete","bucket":"%1$s","key":"k"},
          {"op":"put","bucket":"%1$s","key":"k","value":"Mg=="}]}
        """;
    http.post("/v1/batch?atomic=true", batch.formatted(bucket), "Content-Type", "application/json")
        .expectProblem(507, "quota-exceeded");
    assertThat(http.get(Paths.key(bucket, "k")).text()).isEqualTo("1");
  }

  @Test
  void redisRefusesWhatAddsDataToTheDatabase() {
    try (RespClient redis = cluster.node(1).redis()) {
      redis.ask("SET", stem, "v");
      redis.ask("SELECT", "13");
      redis.ask("RPUSH", stem, "a", "b");
      freeze("bucket=redis-13");
      redis.pipeline(List.of("RPUSH " + stem + " c", "LLEN " + stem, "SET x y"));
      assertThat(redis.read(3))
          .extracting(reply -> reply.split(" ")[0])
          .containsExactly("-OOM", "2", "-OOM");
      assertThat(redis.ask("BLPOP", stem, "1")).contains("a");
      assertThat(redis.ask("DEL", stem)).isEqualTo("1");
      redis.ask("SELECT", "0");
      assertThat(redis.ask("COPY", stem, stem, "DB", "13")).startsWith("-OOM");
      assertThat(redis.ask("DEL", stem)).isEqualTo("1");
    }
    assertThat(nodes.get(1).get("/metrics").text())
        .contains("aitta_quota_refusals_total{quota=\"bucket=redis-13\"} 3");
  }

  @Test
  void clientAndCommandLineReportTheRefusal(@TempDir Path folder) throws IOException {
    CommandLineRun aitta = new CommandLineRun(cluster.node(0).url());
    assertThat(aitta.run("quota", "set", "bucket=" + stem, "0B")).as(aitta.err()).isZero();
    awaitEverywhere("\"reached\":true");
    assertThat(aitta.run("quota")).isZero();
    assertThat(aitta.out()).contains("bucket=" + stem, "refused");

    Key key = Key.of(stem, "k");
    assertThatThrownBy(() -> client.put(key, Value.text("v")))
        .isInstanceOfSatisfying(
            QuotaExceededException.class, e -> assertThat(e.mayHaveTakenEffect()).isFalse());
    List<BatchResult> results = client.batch(List.of(BatchOperation.put(key, Value.text("v"))));
    assertThat(((BatchResult.Failed) results.get(0)).problem())
        .isInstanceOf(QuotaExceededException.class);
    Path file = Files.writeString(folder.resolve("in.csv"), "key,value\nk,v\n");
    assertThat(aitta.run("import", stem, file.toString())).as(aitta.err()).isEqualTo(1);
    assertThat(aitta.err()).contains("aitta quota set").containsOnlyOnce("is reached");
    assertThat(aitta.run("load", "--bucket", stem, "--keys", "10")).as(aitta.err()).isEqualTo(1);
    assertThat(aitta.err()).contains("the test stopped: the quota bucket=" + stem);

    assertThat(aitta.run("quota", "set", stem, "1GiB")).isEqualTo(2);
    assertThat(aitta.run("quota", "set", "prefix=redis-1", "1GiB")).isEqualTo(2);
    assertThat(aitta.run("quota", "remove", "prefix=" + stem)).isEqualTo(3);
    http.putJson("/v1/cluster/quotas/bucket=b", "{\"limitBytes\":-1}").expect(400);
    http.delete("/v1/cluster/quotas/bucket=" + stem).expect(204);
    http.put(Paths.key(stem, "k"), "v").expect(204);
  }
}
