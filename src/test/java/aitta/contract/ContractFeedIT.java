package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the HTTP API for change feeds, with writes and feed requests going to different nodes. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ContractFeedIT {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final TestCluster cluster;
  private final TestClient client;
  private final String bucket = Paths.fresh("feed");
  private final String feed = Paths.bucket(bucket) + "/changes";
  private String cursor;

  ContractFeedIT(TestCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client(0);
  }

  /** Reads the changes since the previous call from the given node, and advances the cursor. */
  private List<JsonNode> changes(int node, String query) throws Exception {
    List<JsonNode> changes = new ArrayList<>();
    String since = cursor == null ? "0" : cursor;
    String body = cluster.client(node).get(feed + "?since=" + since + query).expect(200).text();
    for (String line : body.lines().toList()) {
      JsonNode change = JSON.readTree(line);
      if (change.has("cursor")) {
        cursor = change.path("cursor").asText();
      } else {
        changes.add(change);
      }
    }
    return changes;
  }

  /** Waits until the feed delivers a change whose JSON contains all of {@code parts}. */
  private void awaitChange(String... parts) {
    await("a change with " + List.of(parts))
        .until(() ->
            changes(1, "&wait=1s").stream()
                .anyMatch(one -> List.of(parts).stream().allMatch(one.toString()::contains)));
  }

  private void reportsChangesOfValues() {
    String key = Paths.key(bucket, "a b");
    client.put(key + "?w=all", "value").expect(204);
    awaitChange("{\"key\":\"a%20b\",\"etag\":\"", "\"lastModified\":\"", "\"size\":5}");
    client.delete(key + "?w=all").expect(204);
    awaitChange("{\"key\":\"a%20b\",\"deleted\":true}");
    client.put(Paths.key(bucket, "short") + "?ttl=1h&w=all", "x").expect(204);
    awaitChange("\"key\":\"short\"", "\"expires\":\"");
  }

  private void reportsAFieldChangeAsAChangeOfItsObject() {
    client.put(Paths.key(bucket, "cart") + "/map/apples", "7").expect(204);
    awaitChange("{\"key\":\"cart\",\"kind\":\"map\"}");
    client.delete(Paths.key(bucket, "cart")).expect(204);
    awaitChange("{\"key\":\"cart\",\"deleted\":true}");
  }

  /**
   * Changes the bucket's properties on the node that serves the feed, because other nodes may learn
   * of the change later.
   */
  private void change(String properties) {
    cluster.client(1).putJson(Paths.bucket(bucket), properties).expect(200);
  }

  @Test
  void reportsWritesAndDeletesMadeThroughAnotherNode() {
    reportsChangesOfValues();
  }

  @Test
  void reportsChangesOfValuesAndMapFieldsInAStrongBucket() {
    change("{\"consistency\":\"strong\"}");
    reportsChangesOfValues();
    reportsAFieldChangeAsAChangeOfItsObject();
  }

  @Test
  @Tag("extended")
  void reportsChangesOfValuesAndMapFieldsInASingleRangeBucket() {
    change("{\"consistency\":\"strong\",\"together\":true}");
    reportsChangesOfValues();
    reportsAFieldChangeAsAChangeOfItsObject();
  }

  @Test
  void partitionedFeedDeliversEachKeyWithThePrefixOnce() {
    for (int i = 0; i < 20; i++) {
      client
          .put(Paths.key(bucket, (i % 2 == 0 ? "even-" : "odd-") + i) + "?w=all", "x")
          .expect(204);
    }
    String even = feed + "?since=0&prefix=even-&values=true&part=";
    await("all keys")
        .untilAsserted(() -> {
          String lines = client.get(even + "1/2").text() + client.get(even + "2/2").text();
          List<String> values =
              lines.lines().filter(line -> line.contains("\"value\":\"eA==\"")).toList();
          assertThat(values).hasSize(10).allMatch(line -> line.startsWith("{\"key\":\"even-"));
        });
  }

  @Test
  void eventStreamResumesFromLastEventId() throws Exception {
    changes(0, "");
    client.put(Paths.key(bucket, "k") + "?w=all", "x").expect(204);
    String[] browser = {"Accept", "text/event-stream", "Last-Event-ID", cursor};
    await("an event")
        .until(
            () -> client.get(feed + "?wait=1s", browser).text().contains("data: {\"key\":\"k\""));
  }

  @Test
  void cursorIsRejectedForAnotherBucketFeedPartitionOrConsistencyModel() throws Exception {
    changes(0, "");
    client
        .get(Paths.bucket(Paths.fresh("feed")) + "/changes?since=" + cursor)
        .expectProblem(400, "invalid-request");
    client.get(feed + "?since=" + cursor + "&part=1/2").expectProblem(400, "invalid-request");
    client.putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}").expect(200);
    client.get(feed + "?since=" + cursor).expectProblem(410, "cursor-expired");
  }
}
