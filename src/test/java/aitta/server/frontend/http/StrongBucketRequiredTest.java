package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that operations that need a strong bucket are refused in an eventual bucket and never reach
 * the store.
 */
class StrongBucketRequiredTest {
  private static final String KEY = "/v1/buckets/shop/keys/k";
  private static final String PUT = "{'op':'put','bucket':'shop','key':'plain','value':'MQ=='}";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  private static RawConnection.Response batch(String query, String operations, String... headers)
      throws Exception {
    String body = ("{'operations':[" + operations + "]}").replace('\'', '"');
    String[] all = Arrays.copyOf(headers, headers.length + 1);
    all[headers.length] = "Content-Type: application/json";
    return http.sendWithBody("POST /v1/batch" + query, body, all);
  }

  private static JsonNode json(RawConnection.Response response) throws Exception {
    return Json.MAPPER.readTree(response.body());
  }

  private static void assertRefusal(JsonNode problem) {
    assertThat(problem.path("status").asInt()).isEqualTo(409);
    assertThat(problem.path("type").asText()).isEqualTo("/problems/strong-bucket-required");
    assertThat(problem.path("detail").asText())
        .contains("aitta bucket create shop --strong")
        .contains("{\"consistency\":\"strong\"} to PUT /v1/buckets/shop")
        .contains("Only an empty bucket can be changed");
  }

  /** The last column is the HTTP status that the request gets once the bucket is strong. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PUT    |                          | 1  | If-None-Match: *   | 204
          POST   |                          | 1  | If-None-Match: "a" | 204
          PUT    |                          | 1  | If-Match: *        | 412
          PUT    |                          | 1  | If-Match: W/"a"    | 412
          DELETE |                          | '' | If-Match: "a"      | 412
          DELETE |                          | '' | If-None-Match: *   | 204
          POST   | /touch?ttl=1h            | '' |                    | 404
          POST   | /add?number=1            | '' |                    | 200
          POST   | /add?number=1            | '' | Idempotency-Key: a | 200
          PUT    | /map/f                   | 1  |                    | 204
          PUT    | /set/f                   | '' |                    | 204
          PUT    | /ranking/f               | 1  |                    | 204
          POST   | /map/f/add?number=1      | '' |                    | 200
          POST   | /ranking/f/add?number=1  | '' |                    | 200
          DELETE | /map/f                   | '' |                    | 204
          GET    | /map/f                   | '' |                    | 404
          GET    | /map/f?explain=true      | '' |                    | 200
          GET    | /map                     | '' |                    | 200
          GET    | /set                     | '' |                    | 200
          GET    | /ranking?order=highest   | '' |                    | 200
          GET    | /list                    | '' |                    | 200
          GET    | /stream                  | '' |                    | 200
          """)
  void conditionalWritesAndDataTypeOperationsAreRejectedUntilTheBucketIsStronglyConsistent(
      String method, String suffix, String body, String header, int statusIfStrong)
      throws Exception {
    String head = method + " " + KEY + (suffix == null ? "" : suffix);
    String[] headers = header == null ? new String[0] : new String[] {header};
    RawConnection.Response refused = http.sendWithBody(head, body, headers);
    assertThat(refused.status()).isEqualTo(409);
    assertRefusal(json(refused));
    assertThat(http.storeCalls).doesNotContain("submit", "explain");

    http.backend.makeStrong("shop");
    assertThat(http.sendWithBody(head, body, headers).status()).isEqualTo(statusIfStrong);
  }

  /** The last column is the HTTP status that the operation gets once the bucket is strong. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'op':'put','value':'MQ==','ifNoneMatch':'*' | 204
          'op':'put','value':'MQ==','ifMatch':'*'     | 412
          'op':'delete','ifMatch':'a'                 | 412
          'op':'add','number':'1'                     | 200
          'op':'put','value':'MQ==','map':'f'         | 204
          'op':'put','set':'f'                        | 204
          'op':'delete','ranking':'f'                 | 204
          'op':'get','map':'f'                        | 404
          'op':'put','value':'MQ==','list':'0'        | 204
          'op':'get','stream':'1-0'                   | 404
          """)
  void batchOnAnEventuallyConsistentBucketRejectsOnlyOperationsThatNeedStrongConsistency(
      String fields, int statusIfStrong) throws Exception {
    String operations = "{'bucket':'shop','key':'k'," + fields + "}," + PUT;
    JsonNode results = json(batch("", operations)).path("results");
    assertThat(results.get(0).path("status").asInt()).isEqualTo(409);
    assertRefusal(results.get(0).path("problem"));
    assertThat(results.get(1).path("status").asInt()).isEqualTo(204);
    assertThat(http.backend.requests)
        .extracting(Request::key)
        .containsExactly(Key.of("shop", "plain"));

    http.backend.makeStrong("shop");
    assertThat(json(batch("", operations)).at("/results/0/status").asInt())
        .isEqualTo(statusIfStrong);
  }

  @Test
  void atomicBatchIsRejectedEntirelyInAnEventuallyConsistentBucket() throws Exception {
    assertRefusal(json(batch("?atomic=true", PUT)));
    assertThat(http.backend.requests).isEmpty();

    http.backend.makeStrong("shop");
    assertThat(batch("?atomic=true", PUT).status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"If-Match: *", "If-None-Match: *"})
  void conditionalHeaderOnABatchOrBulkDeleteIsRejectedRatherThanIgnored(String header)
      throws Exception {
    assertThat(batch("", PUT, header).status()).isEqualTo(400);
    assertThat(http.send("DELETE /v1/buckets/shop/keys?all=true", header).status()).isEqualTo(400);
    assertThat(http.storeCalls).doesNotContain("submit", "startDeletion");
  }

  @Test
  void inFlightRequestIsRejectedIfItsBucketSwitchesToEventualConsistency() throws Exception {
    http.backend.makeStrong("shop");
    http.backend.script =
        request -> CompletableFuture.completedFuture(new Outcome.StrongBucketRequired("shop"));
    assertRefusal(json(http.sendWithBody("PUT " + KEY, "1", "If-None-Match: *")));
    assertRefusal(json(http.send("POST " + KEY + "/touch?ttl=1h")));
    assertRefusal(json(http.send("GET " + KEY + "/map")));
    assertRefusal(json(batch("?atomic=true", PUT)));
  }
}
