package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.core.model.Key;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.server.cluster.settings.BucketProperties;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests objects with a 30 s TTL on a node whose wall clock is 45 s ahead of the Raft log's clock.
 * Expiry must follow the log's clock.
 */
class StrongExpiryTest {
  private static final String DOOR = "/v1/buckets/b/keys/door";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  private final DecidedRows rows = new DecidedRows();
  private final long logMillis = System.currentTimeMillis() - 45_000;

  @BeforeEach
  void leadAStrongBucket() {
    http.backend.properties.put("b", BucketProperties.of(Map.of("consistency", "strong")));
    rows.passTo(logMillis);
    http.backend.script =
        request ->
            CompletableFuture.completedFuture(
                rows.decide(objects -> new ObjectRequestExecutor(objects, 3).run(request)));
  }

  private static RawConnection.Response lock() throws Exception {
    return http.sendWithBody("PUT " + DOOR + "?ttl=30s&return=body", "mine", "If-None-Match: *");
  }

  private static JsonNode batchGet(String query) throws Exception {
    String body = "{\"operations\":[{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"door\"}]}";
    RawConnection.Response response =
        http.sendWithBody("POST /v1/batch" + query, body, "Content-Type: application/json");
    return Json.MAPPER.readTree(response.body()).path("results").get(0);
  }

  @Test
  void keyExpiresAccordingToRaftLogTimeRatherThanTheLocalClock() throws Exception {
    RawConnection.Response taken = lock();
    assertThat(taken.status()).isEqualTo(200);
    RawConnection.Response refused = lock();
    assertThat(refused.status()).isEqualTo(412);
    assertThat(refused.header("etag")).isEqualTo(taken.header("etag"));
    assertThat(http.send("GET " + DOOR).status()).isEqualTo(200);
    assertThat(batchGet("").path("value").asText()).isEqualTo("bWluZQ==");
    assertThat(batchGet("?atomic=true").path("value").asText()).isEqualTo("bWluZQ==");

    rows.passTo(logMillis + 30_000);
    assertThat(http.send("GET " + DOOR).status()).isEqualTo(404);
  }

  @Test
  void touchedKeyOutlivesItsFirstTtl() throws Exception {
    lock();
    assertThat(http.send("POST " + DOOR + "/touch?ttl=1h").status()).isEqualTo(204);
    rows.passTo(logMillis + 3_599_000);
    assertThat(http.send("GET " + DOOR).text()).isEqualTo("mine");
    rows.passTo(logMillis + 3_600_000);
    assertThat(http.send("GET " + DOOR).status()).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(longs = {2_000_000_000_000_000L, Long.MAX_VALUE})
  void expiryAfterTheYear9999IsReportedAsTheEndOfThatYear(long millis) throws Exception {
    lock();
    rows.run(objects -> objects.expireAt(Key.of("b", "door"), millis));
    RawConnection.Response read = http.send("GET " + DOOR);
    assertThat(read.status()).isEqualTo(200);
    assertThat(read.header("aitta-expires")).isEqualTo("Fri, 31 Dec 9999 23:59:59 GMT");
    assertThat(batchGet("").path("expires").asText()).isEqualTo("9999-12-31T23:59:59.999Z");
  }

  @Test
  void mapStaysReadableIfItHasExpiredByTheLocalClockButNotByRaftLogTime() throws Exception {
    assertThat(http.send("POST " + DOOR + "/map/rye/add?number=7&ttl=30s").status()).isEqualTo(200);
    for (String path : List.of(DOOR, DOOR + "/map")) {
      JsonNode page = Json.MAPPER.readTree(http.send("GET " + path).body());
      assertThat(page.path("fields")).as(path).hasSize(1);
    }
    assertThat(batchGet("").path("status").asInt()).isEqualTo(200);
  }
}
