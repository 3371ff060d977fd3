package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.core.request.Outcome;
import aitta.server.cluster.settings.BucketProperties;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests batches with {@code atomic=true}, which apply either all operations or none. */
class AtomicBatchTest {
  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @BeforeEach
  void createStrongBuckets() {
    http.backend.makeStrong("b");
    http.backend.makeStrong("other");
    http.backend.properties.put(
        "near", BucketProperties.of(Map.of("consistency", "strong", "together", "true")));
  }

  private static JsonNode post(int status, String... operations) throws Exception {
    String body = "{\"operations\":[" + String.join(",", operations).replace('\'', '"') + "]}";
    RawConnection.Response response =
        http.sendWithBody("POST /v1/batch?atomic=true", body, "Content-Type: application/json");
    assertThat(response.status()).as(response.toString()).isEqualTo(status);
    return Json.MAPPER.readTree(response.body());
  }

  private static String operation(String op, String bucket, String key, String more) {
    return "{'op':'" + op + "','bucket':'" + bucket + "','key':'" + key + "'" + more + "}";
  }

  private static String put(String key, String more) {
    return operation("put", "b", key, ",'value':'MQ=='" + more);
  }

  @Test
  void returnsResultsInOperationOrder() throws Exception {
    JsonNode results =
        post(
                200,
                put("{t}a", ""),
                operation("add", "b", "{t}a", ",'number':'2'"),
                operation("get", "b", "{t}a", ""),
                operation("add", "b", "{t}cart", ",'map':'rye','number':'7'"),
                operation("get", "b", "{t}cart", ""),
                operation("delete", "b", "{t}a", ""),
                operation("get", "b", "{t}a", ""))
            .path("results");
    assertThat(results.findValuesAsText("status"))
        .containsExactly("204", "200", "200", "200", "200", "204", "404");
    assertThat(results.get(2).path("value").binaryValue()).containsExactly('3');
    assertThat(results.get(4).path("fields").findValuesAsText("number")).containsExactly("7");
    assertThat(post(200).path("results")).isEmpty();
  }

  @Test
  void failedPreconditionAbortsTheWholeBatch() throws Exception {
    JsonNode problem = post(412, put("{t}a", ""), put("{t}b", ",'ifMatch':'*'"));
    assertThat(problem.path("operation").asInt()).isEqualTo(1);
    assertThat(problem.path("detail").asText()).startsWith("operations[1]: the key has no live");
    assertThat(post(200, operation("get", "b", "{t}a", "")).findValuesAsText("status"))
        .containsExactly("404");
  }

  @Test
  void typeMismatchInOneOperationAbortsTheBatch() throws Exception {
    post(200, operation("put", "b", "{t}set", ",'set':'ann'"));
    JsonNode problem =
        post(409, put("{t}a", ""), operation("add", "b", "{t}set", ",'map':'x','number':'1'"));
    assertThat(problem.path("operation").asInt()).isEqualTo(1);
  }

  @Test
  void rejectsABatchWhoseKeysMayHashToDifferentPartitions() throws Exception {
    assertThat(post(400, put("a", ""), put("b", "")).path("detail").asText())
        .startsWith("operations[1]: keys b and a may hash to different ranges;");
    assertThat(post(400, put("a", ""), operation("get", "other", "a", "")).path("detail").asText())
        .contains("not in 'b' and 'other'");
    post(200, operation("get", "near", "a", ""), operation("get", "near", "b", ""));
  }

  @Test
  void invalidOperationRejectsTheBatchBeforeItReachesTheStore() throws Exception {
    http.backend.requests.clear();
    assertThat(post(400, put("{t}a", ""), put("{t}b", ",'ttl':'soon'")).path("operation").asInt())
        .isEqualTo(1);
    assertThat(http.backend.requests).isEmpty();
  }

  @Test
  void quorumFailureIsAttributedToTheWholeBatchRatherThanOneOperation() throws Exception {
    http.backend.script =
        request ->
            CompletableFuture.completedFuture(
                new Outcome.QuorumNotMet(2, 1, "the owners are away"));
    assertThat(post(503, put("a", "")).has("operation")).isFalse();
  }

  @Test
  void retryWithTheSameIdempotencyKeyIsAppliedOnlyOnce() throws Exception {
    String add = operation("add", "b", "sold", ",'number':'1'");
    String body = ("{'operations':[" + add + "," + add + "]}").replace('\'', '"');
    List<String> tags = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      http.sendWithBody(
          "POST /v1/batch?atomic=true",
          body,
          "Content-Type: application/json",
          "Idempotency-Key: one");
      tags.add(
          http.send("POST /v1/buckets/b/keys/sold/touch?ttl=1h", "Idempotency-Key: two")
              .header("etag"));
    }
    assertThat(http.send("GET /v1/buckets/b/keys/sold").text()).isEqualTo("2");
    assertThat(tags.get(1)).isNotNull().isEqualTo(tags.get(0));
    assertThat(http.send("DELETE /v1/buckets/b/keys?all=true", "Idempotency-Key: three").status())
        .isEqualTo(400);
  }

  @Test
  void getOfAMapSupportsTheExpiryHeaderAndConditionalRequestHeaders() throws Exception {
    post(200, put("cart", ",'map':'rye','ttl':'1h'"));
    String get = "GET /v1/buckets/b/keys/cart";
    assertThat(http.send(get, "If-Match: *").header("aitta-expires")).endsWith(" GMT");
    assertThat(http.send(get, "If-Match: \"x\"").status()).isEqualTo(412);
    assertThat(http.send(get, "If-None-Match: *").status()).isEqualTo(304);
  }

  @Test
  void rejectsAnOperationWithTooManyJsonFieldsOrAMultilineContentEncoding() throws Exception {
    String fields =
        IntStream.range(0, 100).mapToObj(i -> ",'f" + i + "':''").collect(Collectors.joining());
    assertThat(post(400, put("a", fields)).path("detail").asText()).contains("more fields than");
    post(400, put("a", ",'contentEncoding':'gzip\\r\\n'"));
  }
}
