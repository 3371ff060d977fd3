package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the touch operation, which sets a new TTL on a stored value. */
class TouchTest {
  private static final String KEY = "/v1/buckets/b/keys/k";
  private static final String TOUCH = "POST " + KEY + "/touch";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @BeforeEach
  void createStrongBucket() {
    http.backend.makeStrong("b");
  }

  private static Instant expiry() throws Exception {
    String text = http.send("GET " + KEY).header("aitta-expires");
    return ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
  }

  @Test
  void touchChangesOnlyTheExpiryTime() throws Exception {
    Instant start = Instant.now();
    http.sendWithBody("PUT " + KEY + "?ttl=30m", "v", "Content-Type: a/b", "Content-Encoding: br");
    RawConnection.Response touched = http.send(TOUCH + "?ttl=1h&timeout=5s");
    assertThat(touched.status()).isEqualTo(204);
    assertThat(touched.header("aitta-context")).isNotEmpty();
    RawConnection.Response now = http.send("GET " + KEY);
    assertThat(now.text()).isEqualTo("v");
    assertThat(now.header("content-type")).isEqualTo("a/b");
    assertThat(now.header("content-encoding")).isEqualTo("br");
    assertThat(now.header("etag")).isEqualTo(touched.header("etag"));
    assertThat(expiry()).isAfter(start.plus(Duration.ofMinutes(59)));
    http.send(TOUCH + "?ttl=20m");
    assertThat(expiry()).isBefore(Instant.now().plus(Duration.ofMinutes(21)));
  }

  @Test
  void refreshingTheTtlOfAMissingKeyReturns404() throws Exception {
    RawConnection.Response nothing = http.send(TOUCH + "?ttl=1h");
    assertThat(nothing.status()).isEqualTo(404);
    assertThat(nothing.header("aitta-context")).isNotEmpty();
    http.sendWithBody("PUT " + KEY, "one");
    http.send("DELETE " + KEY);
    assertThat(http.send(TOUCH + "?ttl=1h").status()).isEqualTo(404);
  }

  @Test
  void touchAppliesTheBucketsDefaultTtlIfTheRequestGivesNoTtl() throws Exception {
    Instant start = Instant.now();
    http.sendWithBody("PUT " + KEY, "v");
    assertThat(http.send(TOUCH).text()).contains("'ttl' is missing");
    http.backend.properties.put(
        "b", BucketProperties.of(Map.of("consistency", "strong", "ttl", "2h")));
    assertThat(http.send(TOUCH).status()).isEqualTo(204);
    assertThat(expiry()).isAfter(start.plus(Duration.ofMinutes(119)));
  }

  @Test
  void touchRejectsInvalidQueryParametersAndConditionalHeaders() throws Exception {
    http.sendWithBody("PUT " + KEY, "v");
    for (String query : new String[] {"?ttl=0s", "?ttl=x", "?ttl=1h&w=1", "?ttl=1h&timeout=2m"}) {
      assertThat(http.send(TOUCH + query).status()).as(query).isEqualTo(400);
    }
    assertThat(http.send(TOUCH + "?ttl=1h", "If-Match: *").status()).isEqualTo(400);
    assertThat(http.send("GET " + KEY + "/touch").status()).isEqualTo(405);
    assertThat(http.send("POST /v1/buckets/b/keys//touch?ttl=1h").status()).isEqualTo(400);
    http.backend.script =
        request -> CompletableFuture.completedFuture(new Outcome.QuorumNotMet(2, 1, "few"));
    assertThat(http.send(TOUCH + "?ttl=1h").status()).isEqualTo(503);
  }

  @Test
  void keyNamedTouchIsNotMistakenForTheTouchEndpoint() throws Exception {
    assertThat(http.sendWithBody("POST /v1/buckets/b/keys/touch", "v").status()).isEqualTo(204);
    assertThat(http.sendWithBody("PUT /v1/buckets/b/keys/k%2Ftouch", "w").status()).isEqualTo(204);
    assertThat(http.backend.requests)
        .extracting(Request::key)
        .containsExactly(Key.of("b", "touch"), Key.of("b", "k/touch"));
  }
}
