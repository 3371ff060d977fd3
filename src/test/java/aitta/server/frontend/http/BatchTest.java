package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.core.model.Key;
import aitta.core.model.Spread;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketSamples;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests non-atomic batches ({@code POST /v1/batch}). */
class BatchTest {
  @RegisterExtension
  static final TestHttpServer http =
      TestHttpServer.start(TestHttpServer.options().defaultTimeout(Duration.ofSeconds(2)).build());

  private static String put(String key, String value, String... more) {
    String base64 = Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8));
    return operation("put", key, "\"value\":\"" + base64 + "\"" + fields(more));
  }

  private static String operation(String op, String key, String more) {
    String rest = more.isEmpty() ? "" : "," + more;
    return "{\"op\":\"" + op + "\",\"bucket\":\"b\",\"key\":\"" + key + "\"" + rest + "}";
  }

  private static String get(String key) {
    return operation("get", key, "");
  }

  private static String fields(String... pairs) {
    StringBuilder fields = new StringBuilder();
    for (int i = 0; i < pairs.length; i += 2) {
      String text = pairs[i + 1].replace("\"", "\\\"");
      fields.append(",\"").append(pairs[i]).append("\":\"").append(text).append('"');
    }
    return fields.toString();
  }

  private static RawConnection.Response post(String query, String body) throws Exception {
    return http.sendWithBody("POST /v1/batch" + query, body, "Content-Type: application/json");
  }

  private static JsonNode batch(String... operations) throws Exception {
    RawConnection.Response response =
        post("?timeout=60s", "{\"operations\":[" + String.join(",", operations) + "]}");
    assertThat(response.status()).as(response.toString()).isEqualTo(200);
    JsonNode results = Json.MAPPER.readTree(response.body()).get("results");
    assertThat(results).hasSize(operations.length);
    return results;
  }

  /**
   * Returns the top-level status of each result, ignoring the status inside a nested problem
   * document.
   */
  private static List<String> statuses(JsonNode results) {
    List<String> statuses = new ArrayList<>();
    results.forEach(result -> statuses.add(result.get("status").asText()));
    return statuses;
  }

  @Test
  void largeBatchDoesNotYieldForever() throws Exception {
    http.backend.bulkConcurrency = 0;
    String gets = String.join(",", Collections.nCopies(9, get("k")));
    assertThat(post("?timeout=1s", "{\"operations\":[" + gets + "]}").status()).isEqualTo(200);
  }

  @Test
  void returnsResultsInOperationOrder() throws Exception {
    http.sendWithBody("PUT /v1/buckets/b/keys/gone", "x");
    http.send("DELETE /v1/buckets/b/keys/gone");
    http.sendWithBody("PUT /v1/buckets/b/keys/two", "1", "Aitta-Context: none");
    http.sendWithBody("PUT /v1/buckets/b/keys/two", "2", "Aitta-Context: none");
    JsonNode results =
        batch(
            put("k", "v", "contentType", "a/b", "contentEncoding", "br", "ttl", "1h"),
            get("k"),
            get("never"),
            get("gone"),
            get("two"),
            operation("delete", "k", ""),
            get("k"));
    assertThat(statuses(results)).containsExactly("204", "200", "404", "404", "300", "204", "404");
    JsonNode one = results.get(1);
    assertThat(one.properties().stream().map(java.util.Map.Entry::getKey))
        .containsExactly(
            "status",
            "value",
            "contentType",
            "contentEncoding",
            "etag",
            "lastModified",
            "expires",
            "context");
    assertThat(one.get("value").binaryValue()).containsExactly('v');
    assertThat(one.get("contentType").asText()).isEqualTo("a/b");
    assertThat(one.get("etag")).isEqualTo(results.get(0).get("etag"));
    // A key that was never written has only a status, without a context.
    assertThat(results.get(2).size()).isEqualTo(1);
    assertThat(results.get(3).get("context").asText()).isNotEmpty();
    assertThat(results.get(4).get("siblings")).hasSize(2);
    assertThat(results.get(4).get("siblings").get(0).get("value").asText()).isEqualTo("MQ==");
    assertThat(results.get(5).get("context").asText()).isNotEmpty();
  }

  /**
   * A large batch needs a longer default timeout, because on a cold JVM 1000 operations take longer
   * than the default timeout of a single request.
   */
  @Test
  void defaultTimeoutScalesWithBatchSize() throws Exception {
    String many =
        IntStream.range(0, 1000).mapToObj(i -> put("k" + i, "")).collect(Collectors.joining(","));
    assertThat(timeoutOf("", many)).hasSeconds(22);
    assertThat(timeoutOf("?timeout=3s", many)).hasSeconds(3);
    assertThat(timeoutOf("", put("k", ""))).hasSeconds(2);
  }

  private static Duration timeoutOf(String query, String operations) throws Exception {
    http.backend.requests.clear();
    post(query, "{\"operations\":[" + operations + "]}");
    return ((Request.Write) http.backend.requests.peek()).timeout();
  }

  @Test
  void operationsOnAStronglyConsistentBucketAreSubmittedSortedByPartition() throws Exception {
    http.backend.makeStrong("b");
    // Concurrent operations can overtake each other after they have waited for admission.
    http.backend.bulkConcurrency = 1;
    batch(IntStream.range(0, 100).mapToObj(i -> put("k" + i, "")).toArray(String[]::new));
    assertThat(
            http.backend.requests.stream()
                .map(one -> Spread.BY_TAG.rangeOf(one.key(), 128))
                .toList())
        .hasSize(100)
        .isSorted();
  }

  @Test
  void acceptsPercentEncodedAndUnencodedKeys() throws Exception {
    batch(put("%00%ff/\u00c3\u00a4 +%2F", "v"), put("..", "w"));
    byte[] name = {0, (byte) 0xff, '/', (byte) 0xc3, (byte) 0xa4, ' ', '+', '/'};
    assertThat(http.backend.state).containsOnlyKeys(new Key("b", name), Key.of("b", ".."));
    JsonNode results = batch(get("%"), get("%4"), get("%zz"), get(""), get("\\ud800"), get("%25"));
    assertThat(statuses(results)).containsExactly("400", "400", "400", "400", "400", "404");
  }

  @Test
  void causalContextsWorkTheSameInABatchAsInIndividualRequests() throws Exception {
    String context = batch(put("k", "1")).get(0).get("context").asText();
    JsonNode concurrent = batch(put("k", "2", "context", "none"), put("k", "3", "context", ""));
    assertThat(statuses(concurrent)).containsExactly("204", "204");
    assertThat(batch(get("k")).get(0).get("siblings")).hasSize(3);
    batch(put("k", "4", "context", context));
    assertThat(batch(get("k")).get(0).get("siblings")).hasSize(3);
    batch(put("k", "5"));
    assertThat(statuses(batch(get("k")))).containsExactly("200");
  }

  @Test
  void conditionalWritesWorkTheSameInABatchAsInIndividualRequests() throws Exception {
    http.backend.makeStrong("b");
    String etag = batch(put("k", "5")).get(0).get("etag").asText();
    JsonNode failed = batch(put("k", "6", "ifNoneMatch", "*")).get(0);
    assertThat(failed.get("status").asInt()).isEqualTo(412);
    assertThat(failed.get("etag").asText()).isEqualTo(etag);
    assertThat(failed.get("context").asText()).isNotEmpty();
    assertThat(failed.get("problem").get("type").asText())
        .isEqualTo("/problems/precondition-failed");
    JsonNode matched =
        batch(
            put("k", "6", "ifMatch", etag),
            put("k", "7", "ifMatch", "\"" + etag + "\""),
            operation("delete", "k", "\"ifMatch\":\"*\""));
    assertThat(statuses(matched)).contains("204", "412", "204");
  }

  @Test
  void invalidOperationDoesNotAffectTheOthers() throws Exception {
    JsonNode results =
        batch(
            put("k", "v"),
            "{\"op\":\"get\",\"bucket\":\".b\",\"key\":\"k\"}",
            operation("put", "k2", "\"value\":\"no base64!\""),
            put("k2", "v", "contentType", "nonsense"),
            put("k2", "v", "contentEncoding", "a b"),
            put("k2", "v", "ttl", "1"),
            put("k2", "v", "context", "forged"),
            put("k2", "v", "context", "none", "ifMatch", "*"),
            put("k2", "v", "ifMatch", "*", "ifNoneMatch", "*"),
            put("k2", "v".repeat(TestHttpServer.MAX_VALUE + 1)),
            put("k3", "v"));
    assertThat(statuses(results))
        .startsWith("204", "400", "400", "400", "400", "400", "400", "400", "400")
        .endsWith("413", "204");
    assertThat(results.get(1).get("problem").get("type").asText())
        .isEqualTo("/problems/invalid-request");
    assertThat(results.get(9).get("problem").get("limit").asInt())
        .isEqualTo(TestHttpServer.MAX_VALUE);
    assertThat(http.backend.state).containsOnlyKeys(Key.of("b", "k"), Key.of("b", "k3"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{}",
        "{\"operations\":{}}",
        "{\"operations\":[]",
        "{\"operations\":[]}x",
        "{\"operations\":[],\"operations\":[]}",
        "{\"operations\":[],\"more\":1}",
        "{\"operations\":[1]}",
        "{\"operations\":[{}]}",
        "{\"operations\":[{\"op\":\"peek\",\"bucket\":\"b\",\"key\":\"k\"}]}",
        "{\"operations\":[{\"op\":\"get\",\"bucket\":\"b\"}]}",
        "{\"operations\":[{\"op\":\"get\",\"key\":\"b\"}]}",
        "{\"operations\":[{\"op\":\"get\",\"bucket\":\"b\",\"key\":1}]}",
        "{\"operations\":[{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\",\"value\":\"\"}]}",
        "{\"operations\":[{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"k\"}]}",
        "{\"operations\":[{\"op\":\"delete\",\"bucket\":\"b\",\"key\":\"k\",\"ttl\":\"1s\"}]}",
        "{\"operations\":[{\"op\":\"add\",\"bucket\":\"b\",\"key\":\"k\"}]}",
        "{\"operations\":[{\"op\":\"add\",\"bucket\":\"b\",\"key\":\"k\",\"set\":\"f\",\"number\":\"1\"}]}",
        "{\"operations\":[{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\",\"set\":\"f\",\"map\":\"f\"}]}"
      })
  void malformedBatchExecutesNoOperation(String body) throws Exception {
    String good = "[" + put("k", "v") + ",{";
    // The batch is refused even if it also contains a valid operation.
    String sent = body.replace("[{", good);
    RawConnection.Response response = post("", sent.isEmpty() ? " " : sent);
    assertThat(response.status()).as(response.toString()).isEqualTo(400);
    assertThat(http.backend.requests).isEmpty();
  }

  @Test
  void operationsCanTargetElementsOfMapsSetsAndSortedSets() throws Exception {
    http.backend.makeStrong("b");
    JsonNode results =
        batch(
            put("cart", "2", "map", "app%00les"),
            put("cart", "x", "map", ""),
            operation("put", "tags", "\"set\":\"red\""),
            put("scores", "5", "ranking", "ann"),
            operation("add", "visits", "\"number\":\"-2.5\""),
            operation("add", "scores", "\"number\":\"1\",\"ranking\":\"bob\""),
            operation("get", "cart", "\"map\":\"app%00les\""),
            operation("delete", "cart", "\"map\":\"\""));
    assertThat(statuses(results))
        .containsExactly("204", "204", "204", "204", "200", "200", "200", "204");
    assertThat(results.get(4).get("value").binaryValue()).isEqualTo("-2.5".getBytes());
    assertThat(results.get(4).get("contentType").asText()).isEqualTo("text/plain");
    assertThat(results.get(6).get("value").binaryValue()).containsExactly('2');
    Key cart = Key.of("b", "cart");
    Key scores = Key.of("b", "scores");
    assertThat(http.backend.requests)
        .extracting(Request::key)
        .containsOnly(
            cart.inMap("app\0les"),
            cart.inMap(""),
            Key.of("b", "tags").inSet("red"),
            scores.inRanking("ann"),
            scores.inRanking("bob"),
            Key.of("b", "visits"));
    assertThat(http.backend.requests)
        .filteredOn(request -> request instanceof Request.Write write && write.isIncrement())
        .extracting(Request::key)
        .containsExactlyInAnyOrder(Key.of("b", "visits"), scores.inRanking("bob"));
  }

  /**
   * Increments can produce scores with more digits than a client may normally send. An export
   * contains such scores, so the batches of an import must accept them.
   */
  @Test
  void acceptsASortedSetScoreWithAsManyDigitsAsIncrementsCanProduce() throws Exception {
    http.backend.makeStrong("b");
    String sum = "1" + "0".repeat(40) + "." + "1".repeat(38);
    JsonNode results =
        batch(put("scores", sum, "ranking", "ann"), put("scores", sum + "1", "ranking", "bob"));
    assertThat(statuses(results)).containsExactly("204", "400");
  }

  @Test
  void operationWithAnInvalidCollectionElementDoesNotFailTheRestOfTheBatch() throws Exception {
    http.backend.makeStrong("b");
    JsonNode results =
        batch(
            put("tags", "x", "set", "red"),
            put("scores", "many", "ranking", "ann"),
            operation("add", "visits", "\"number\":\"1e3\""),
            operation("add", "visits", "\"number\":\"\""),
            operation("add", "visits", "\"number\":\"\\ud800\""),
            put("cart", "v", "map", "a".repeat(TestHttpServer.MAX_VALUE + 1)),
            put("cart", "v", "map", "%4"),
            put("cart", "v", "map", "pears"));
    assertThat(statuses(results))
        .containsExactly("400", "400", "400", "400", "400", "400", "400", "204");
    assertThat(results.get(1).get("problem").get("detail").asText())
        .startsWith("the score of a sorted set (ranking) member must be a decimal number");
    assertThat(http.backend.requests)
        .extracting(Request::key)
        .containsExactly(Key.of("b", "cart").inMap("pears"));
  }

  @Test
  void everyOperationGetsAResultDespiteAnUnexpectedException() throws Exception {
    http.backend.script =
        request -> {
          http.backend.propertiesFail = new IllegalStateException("on purpose");
          return new CompletableFuture<Outcome>()
              .completeOnTimeout(
                  http.backend.execute(request), 5, java.util.concurrent.TimeUnit.MILLISECONDS);
        };
    assertThat(statuses(batch(put("k", "1"), put("k", "2")))).containsExactly("500", "500");
  }

  @Test
  void acceptsALargeBatchInOneHttpChunk() throws Exception {
    String body =
        "{\"operations\":[" + put("k", "v") + "]}" + " ".repeat(5 * TestHttpServer.MAX_VALUE);
    try (RawConnection connection = http.connect()) {
      connection.send(
          TestHttpServer.request(
              "POST /v1/batch",
              "",
              "Content-Type: application/json",
              "Transfer-Encoding: chunked"));
      connection.send(Integer.toHexString(body.length()) + "\r\n" + body + "\r\n0\r\n\r\n");
      assertThat(connection.read().status()).isEqualTo(200);
    }
  }

  @Test
  void operationsOnAMapAndOnItsFieldsRunInBatchOrder() throws Exception {
    http.backend.makeStrong("b");
    Queue<Key> order = new ConcurrentLinkedQueue<>();
    http.backend.script =
        request -> {
          order.add(request.key());
          return new CompletableFuture<Outcome>()
              .completeOnTimeout(
                  http.backend.execute(request), 5, java.util.concurrent.TimeUnit.MILLISECONDS)
              .whenComplete((done, failure) -> order.add(request.key()));
        };
    batch(
        put("cart", "1", "map", "old"),
        operation("delete", "cart", ""),
        put("cart", "1", "map", "new"));
    Key cart = Key.of("b", "cart");
    assertThat(order)
        .containsExactly(
            cart.inMap("old"), cart.inMap("old"), cart, cart, cart.inMap("new"), cart.inMap("new"));
  }

  @Test
  void enforcesLimitsOnOperationCountAndBodySize() throws Exception {
    List<String> operations = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      operations.add(get("k" + i));
    }
    assertThat(batch(operations.toArray(String[]::new))).hasSize(1000);
    operations.add(get("one more"));
    RawConnection.Response tooMany =
        post("", "{\"operations\":[" + String.join(",", operations) + "]}");
    assertThat(tooMany.status()).isEqualTo(400);
    assertThat(tooMany.text()).contains("1000");
    assertThat(batch()).isEmpty();
    RawConnection.Response tooLong =
        http.send(
            "POST /v1/batch",
            "Content-Type: application/json",
            "Content-Length: " + ((16 << 20) + 1));
    assertThat(tooLong.status()).isEqualTo(413);
    assertThat(tooLong.text()).contains("\"limit\":" + (16 << 20));
  }

  @Test
  void readOperationGets413IfItsValueNoLongerFitsIntoTheBatchResponse() throws Exception {
    byte[] large = new byte[5_000_000];
    http.backend.script =
        request ->
            CompletableFuture.completedFuture(
                request instanceof Request.Read
                    ? FakeStore.valueOf(large)
                    : http.backend.execute(request));
    JsonNode results = batch(get("a"), get("b"), get("c"), put("d", "v"));
    assertThat(statuses(results)).containsExactlyInAnyOrder("200", "200", "413", "204");
    assertThat(results.get(3).get("status").asInt()).isEqualTo(204);
    Awaitility.await().until(() -> http.server.bodyBytes() == 0);
  }

  @Test
  void onlyOperationsOnDifferentKeysRunConcurrently() throws Exception {
    AtomicInteger now = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    CompletableFuture<Void> twoHaveStarted = new CompletableFuture<>();
    Queue<Request> order = new ConcurrentLinkedQueue<>();
    http.backend.script =
        request -> {
          most.accumulateAndGet(now.incrementAndGet(), Math::max);
          order.add(request);
          if (most.get() >= 2) {
            twoHaveStarted.complete(null);
          }
          return new CompletableFuture<Outcome>()
              .completeOnTimeout(
                  http.backend.execute(request), 5, java.util.concurrent.TimeUnit.MILLISECONDS)
              .thenCombine(twoHaveStarted, (outcome, started) -> outcome)
              .whenComplete((done, failure) -> now.decrementAndGet());
        };
    List<String> operations = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      operations.add(put(i % 2 == 0 ? "same" : "k" + i, "v" + i));
    }
    batch(operations.toArray(String[]::new));
    assertThat(most.get()).isBetween(2, 51);
    List<String> same =
        order.stream()
            .filter(request -> request.key().equals(Key.of("b", "same")))
            .map(request -> new String(((Request.Write) request).content().value()))
            .toList();
    assertThat(same)
        .hasSize(50)
        .isSortedAccordingTo(
            java.util.Comparator.comparingInt(value -> Integer.parseInt(value.substring(1))));
    assertThat(batch(get("same")).get(0).get("status").asInt()).isEqualTo(200);
  }

  @Test
  void returnsCompletedResultsWhenTheBatchTimesOut() throws Exception {
    CompletableFuture<Outcome> slow = new CompletableFuture<>();
    http.backend.script =
        request -> {
          Duration left = request.timeout();
          assertThat(left).isLessThanOrEqualTo(Duration.ofMillis(300));
          return request.key().equals(Key.of("b", "slow"))
              ? slow
              : CompletableFuture.completedFuture(http.backend.execute(request));
        };
    String body =
        "{\"operations\":[" + put("k", "v") + "," + get("slow") + "," + get("slow") + "]}";
    JsonNode results;
    try (RawConnection client = http.connect()) {
      client.send(
          TestHttpServer.request(
              "POST /v1/batch?timeout=300ms", body, "Content-Type: application/json"));
      Awaitility.await().until(() -> http.backend.requests.size() == 2);
      http.advance(Duration.ofMillis(300));
      slow.complete(new Outcome.QuorumNotMet(2, 1, "slow"));
      results = Json.MAPPER.readTree(client.read().body()).get("results");
    }
    assertThat(http.backend.requests).as("the operations that began in time").hasSize(2);
    assertThat(results.get(0).get("status").asInt()).isEqualTo(204);
    for (int i = 1; i < 3; i++) {
      assertThat(results.get(i).get("status").asInt()).isEqualTo(503);
      assertThat(results.get(i).get("problem").get("type").asText())
          .isEqualTo("/problems/quorum-not-met");
    }
  }

  @Test
  void queryParametersOverrideBucketDefaultsForAllOperations() throws Exception {
    http.backend.properties.put(
        "b",
        BucketSamples.of(
            ConsistencyLevel.ONE, ConsistencyLevel.ALL, true, true, Duration.ofHours(1)));
    batch(put("k", "v"), get("k"));
    Request.Write write = (Request.Write) http.backend.requests.poll();
    Request.Read read = (Request.Read) http.backend.requests.poll();
    assertThat(List.of(write.w(), read.r()))
        .containsExactly(ConsistencyLevel.ALL, ConsistencyLevel.ONE);
    assertThat(write.strict() && read.strict() && write.latest()).isTrue();
    assertThat(write.content().expiresAtMillis()).isPositive();
    assertThat(write.content().ttlMillis()).isPositive();
    String body = "{\"operations\":[" + put("k", "v") + "," + get("k") + "]}";
    assertThat(post("?r=2&w=one&strict=false", body).status()).isEqualTo(200);
    write = (Request.Write) http.backend.requests.poll();
    read = (Request.Read) http.backend.requests.poll();
    assertThat(List.of(write.w(), read.r()))
        .containsExactly(ConsistencyLevel.ONE, new ConsistencyLevel(2));
    assertThat(write.strict() || read.strict()).isFalse();
    for (String query : List.of("?r=4", "?w=0", "?strict=x", "?timeout=0ms", "?ttl=1s")) {
      assertThat(post(query, body).status()).as(query).isEqualTo(400);
    }
  }

  @Test
  void bodyMustBeSentAsJson() throws Exception {
    assertThat(http.sendWithBody("POST /v1/batch", "{\"operations\":[]}").status()).isEqualTo(415);
    assertThat(http.send("GET /v1/batch").status()).isEqualTo(405);
    http.backend.notReady = "starting";
    assertThat(post("", "{\"operations\":[]}").status()).isEqualTo(503);
  }

  @Test
  void appliedIncrementReportsItsResultEvenIfReadsHaveFilledTheResponse() throws Exception {
    http.backend.makeStrong("b");
    byte[] large = new byte[24_000];
    http.backend.script =
        request ->
            CompletableFuture.completedFuture(
                request instanceof Request.Read
                    ? FakeStore.valueOf(large)
                    : http.backend.execute(request));
    List<String> operations = new ArrayList<>(Collections.nCopies(700, get("k")));
    operations.add(operation("add", "k", "\"number\":\"1\""));
    JsonNode results = batch(operations.toArray(String[]::new));
    assertThat(statuses(results).subList(699, 701)).containsExactly("413", "200");
    assertThat(results.get(700).get("value").binaryValue()).asString().isEqualTo("1");
  }
}
