package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the HTTP API for listing keys and buckets, and for deleting keys by prefix. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ContractListingIT {

  private final TestCluster cluster;
  private final TestClient client;
  private final String bucket = Paths.fresh("listing");
  private final String keys = Paths.bucket(bucket) + "/keys";

  ContractListingIT(TestCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client(0);
  }

  private void put(String... names) {
    for (String name : names) {
      client.put(keys + "/" + name + "?w=all&timeout=60s", "v-" + name).expect(204);
    }
  }

  private static List<String> names(JsonNode page) {
    List<String> names = new ArrayList<>();
    page.path("keys")
        .forEach(key -> names.add(key.isTextual() ? key.asText() : key.path("key").asText()));
    return names;
  }

  private List<String> list(TestClient asked, String query) {
    return names(asked.get(keys + query).expect(200).json());
  }

  private void awaitKeys(String query, String... wanted) {
    for (TestNode node : cluster.nodes()) {
      await("listing at " + node.id())
          .untilAsserted(() -> assertThat(list(node.client(), query)).containsExactly(wanted));
    }
  }

  @Test
  void everyNodeListsLiveKeysInByteOrder() {
    put("b", "a", "%FF", "%00", "a%2Fb", "Z", "%2E%2E");
    put("gone");
    client.delete(keys + "/gone?w=all&timeout=60s").expect(204);
    client.put(keys + "/short?ttl=1s&w=all", "x").expect(204);
    awaitKeys("", "%00", "..", "Z", "a", "a%2Fb", "b", "%FF");
    awaitKeys("?prefix=a", "a", "a%2Fb");
    awaitKeys("?after=a", "a%2Fb", "b", "%FF");
    awaitKeys("?prefix=nothing");
  }

  @Test
  void paginationReturnsEveryKeyExactlyOnce() {
    TreeSet<String> expected = new TreeSet<>();
    for (int i = 0; i < 250; i++) {
      String name = "key-" + i;
      expected.add(name);
      put(name);
    }
    await().untilAsserted(() -> assertThat(list(client, "?limit=10000")).hasSize(250));
    List<String> found = new ArrayList<>();
    String cursor = "";
    int node = 0;
    do { // Each page is requested from a different node.
      TestClient asked = cluster.client(node++ % 3);
      JsonNode page = asked.get(keys + "?limit=37" + cursor).expect(200).json();
      found.addAll(names(page));
      assertThat(page.path("next").asText("x")).matches("[A-Za-z0-9_-]+");
      cursor = page.has("next") ? "&cursor=" + page.path("next").asText() : null;
    } while (cursor != null);
    assertThat(found).containsExactlyElementsOf(expected);
    Reply stream = client.get(keys, "Accept", "application/x-ndjson").expect(200);
    assertThat(stream.requireHeader("Content-Type")).startsWith("application/x-ndjson");
    assertThat(stream.text().lines().toList())
        .containsExactlyElementsOf(
            expected.stream().map(name -> "{\"key\":\"" + name + "\"}").toList());
  }

  @Test
  void listingIncludesMetadataOrValuesOnRequest() {
    client.put(keys + "/a?ttl=1h&w=all", "one", "Content-Type", "text/plain").expect(204);
    client.put(keys + "/b?w=all", "1", "Aitta-Context", "none").expect(204);
    client.put(keys + "/b?w=all", "22", "Aitta-Context", "none").expect(204);
    awaitKeys("", "a", "b");
    JsonNode meta = client.get(keys + "?include=meta").expect(200).json().path("keys");
    JsonNode a = meta.get(0);
    Reply single = client.get(keys + "/a").expect(200);
    assertThat('"' + a.path("etag").asText() + '"').isEqualTo(single.etag());
    assertThat(a.path("contentType").asText()).isEqualTo("text/plain");
    assertThat(a.path("size").asInt()).isEqualTo(3);
    assertThat(a.path("expires").asText()).endsWith("Z");
    assertThat(a.path("lastModified").asText()).endsWith("Z");
    assertThat(a.has("value")).isFalse();
    assertThat(meta.get(1).path("siblings")).hasSize(2);
    JsonNode values = client.get(keys + "?include=value").expect(200).json().path("keys");
    assertThat(values.get(0).path("value").asText()).isEqualTo("b25l");
    assertThat(values.get(1).path("siblings").findValuesAsText("value"))
        .containsExactlyInAnyOrder("MQ==", "MjI=");
  }

  @Test
  void conflictAndBucketSizeListingsReflectSiblings() {
    for (String key : List.of("/a?w=all", "/b?w=all")) {
      client.put(keys + key, "1", "Aitta-Context", "none").expect(204);
      client.put(keys + key, "22", "Aitta-Context", "none").expect(204);
    }
    put("one");
    String sibling = "{\"bucket\":\"" + bucket + "\",\"key\":\"%s\",\"siblings\":2}";
    JsonNode first =
        client.get("/v1/conflicts?limit=1&timeout=60s&bucket=" + bucket).expect(200).json();
    assertThat(first.path("conflicts").toString()).isEqualTo("[" + sibling.formatted("a") + "]");
    String next = first.path("next").asText();
    JsonNode second =
        cluster
            .client(1)
            .get("/v1/conflicts?bucket=" + bucket + "&cursor=" + next)
            .expect(200)
            .json();
    assertThat(second.toString()).isEqualTo("{\"conflicts\":[" + sibling.formatted("b") + "]}");
    String seen = client.get(keys + "/a").expect(300).requireHeader("Aitta-Context");
    client.put(keys + "/a?w=all", "333", "Aitta-Context", seen).expect(204);
    assertThat(
            client
                .get("/v1/conflicts?bucket=" + bucket, "Accept", "application/x-ndjson")
                .expect(200)
                .text())
        .isEqualTo(sibling.formatted("b") + "\n");
    JsonNode sizes = client.get("/v1/buckets?include=size&prefix=" + bucket).expect(200).json();
    assertThat(sizes.path("buckets").toString())
        .isEqualTo("[{\"bucket\":\"" + bucket + "\",\"keys\":3,\"bytes\":11}]");
    client.get("/v1/conflicts?bucket=.b").expectProblem(400, "invalid-request");
  }

  @Test
  void bucketIsListedOnceItHasAKey() {
    String other = bucket + ".other";
    // Reading the properties does not create the bucket.
    client.get(Paths.bucket(other)).expect(200);
    assertThat(buckets("?prefix=" + other)).isEmpty();
    put("k");
    client.put(Paths.key(other, "k") + "?w=all", "v").expect(204);
    await()
        .untilAsserted(
            () -> assertThat(buckets("?prefix=" + bucket)).containsExactly(bucket, other));
    assertThat(buckets("?prefix=" + bucket + "&after=" + bucket)).containsExactly(other);
    assertThat(buckets("?limit=10000")).contains(bucket, other).isSorted().doesNotHaveDuplicates();
    JsonNode first = client.get("/v1/buckets?limit=1&prefix=" + bucket).expect(200).json();
    assertThat(first.path("buckets").get(0).asText()).isEqualTo(bucket);
    assertThat(buckets("?prefix=" + bucket + "&cursor=" + first.path("next").asText()))
        .containsExactly(other);
  }

  private List<String> buckets(String query) {
    List<String> names = new ArrayList<>();
    client
        .get("/v1/buckets" + query)
        .expect(200)
        .json()
        .path("buckets")
        .forEach(n -> names.add(n.asText()));
    return names;
  }

  @Test
  void invalidListingAndDeletionRequestsAreRejected() {
    for (String query :
        List.of("limit=0", "limit=10001", "include=x", "cursor=x", "after=a&cursor=x", "x=1")) {
      client.get(keys + "?" + query).expectProblem(400, "invalid-request");
    }
    client.get("/v1/buckets?limit=0").expectProblem(400, "invalid-request");
    client.get("/v1/buckets?include=meta").expectProblem(400, "invalid-request");
    client.get("/v1/buckets/.b/keys").expectProblem(400, "invalid-request");
    client.get(keys, "Accept", "text/html").expectProblem(406, "not-acceptable");
    client.get("/v1/buckets", "Accept", "text/html").expectProblem(406, "not-acceptable");
    client.put(keys, "x").expectProblem(405, "method-not-allowed");
    for (String query : List.of("", "?prefix=", "?all=true&prefix=a", "?after=a")) {
      client.delete(keys + query).expectProblem(400, "invalid-request");
    }
    client.get(Paths.bucket(bucket) + "/deletions/n1.0").expectProblem(404, "not-found");
    client.get(Paths.bucket(bucket) + "/deletions/x").expectProblem(404, "not-found");
  }

  @Test
  void deleteByPrefixRemovesOnlyMatchingKeys() {
    for (int i = 0; i < 60; i++) {
      client.put(keys + "/p-" + i, "x").expect(204);
    }
    put("o", "q");
    Reply begun = client.delete(keys + "?prefix=p-").expect(202);
    String progress = begun.requireHeader("Location");
    for (TestNode node : cluster.nodes()) {
      await("progress through " + node.id())
          .untilAsserted(() -> {
            JsonNode report = node.client().get(progress).expect(200).json();
            assertThat(report.path("state").asText()).isEqualTo("done");
            assertThat(report.path("deleted").asInt()).isGreaterThanOrEqualTo(60);
            assertThat(report.path("prefix").asText()).isEqualTo("p-");
          });
    }
    for (int i = 0; i < 60; i++) {
      client.get(keys + "/p-" + i).expect(404);
    }
    awaitKeys("", "o", "q");
    assertThat(client.get(keys + "/o").expect(200).text()).isEqualTo("v-o");
  }

  @Test
  void bucketWithoutKeysIsListedWhileItHasProperties() {
    client.putJson(Paths.bucket(bucket), "{\"ttl\":\"1d\"}").expect(200);
    assertThat(buckets("?prefix=" + bucket)).containsExactly(bucket);
    client.delete(Paths.bucket(bucket)).expect(204);
    assertThat(buckets("?prefix=" + bucket)).isEmpty();
  }
}
