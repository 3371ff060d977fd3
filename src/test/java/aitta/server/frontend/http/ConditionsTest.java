package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.Request;
import aitta.core.version.Precondition;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of conditional reads and writes. RFC 9110, section 13. */
class ConditionsTest {
  private static final String KEY = "/v1/buckets/b/keys/k";
  private static final String LONG_AGO = "Sun, 06 Nov 1994 08:49:37 GMT";
  private static final String FAR_AHEAD = "Sat, 06 Nov 2094 08:49:37 GMT";
  private String etag;

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @BeforeEach
  void write() throws Exception {
    etag = put().header("etag");
    http.backend.requests.clear();
  }

  /** Makes the bucket strong and writes the test key again. */
  private void useStrongBucket() throws Exception {
    http.backend.makeStrong("b");
    write();
  }

  private static RawConnection.Response put(String... headers) throws Exception {
    return http.sendWithBody("PUT " + KEY, "x", headers);
  }

  private static int statusOfGet(String... headers) throws Exception {
    return http.send("GET " + KEY, headers).status();
  }

  private static Precondition precondition() {
    return ((Request.Write) http.backend.requests.poll()).precondition();
  }

  @Test
  void readWithMatchingIfNoneMatchReturns304() throws Exception {
    RawConnection.Response response = http.send("GET " + KEY, "If-None-Match: \"x\", " + etag);
    assertThat(response.status()).isEqualTo(304);
    assertThat(response.header("etag")).isEqualTo(etag);
    assertThat(response.header("aitta-context")).isNotEmpty();
    assertThat(response.header("aitta-quorum")).isEqualTo("2/3");
    assertThat(response.header("vary")).isEqualTo("Accept");
    assertThat(response.header("cache-control")).isEqualTo("no-cache");
    assertThat(statusOfGet("If-None-Match: *")).isEqualTo(304);
    assertThat(statusOfGet("If-None-Match: W/" + etag)).isEqualTo(304);
    assertThat(statusOfGet("If-None-Match: \"x\"", "If-None-Match: " + etag)).isEqualTo(304);
    assertThat(statusOfGet("If-None-Match: \"x\"")).isEqualTo(200);
    assertThat(http.send("HEAD " + KEY, "If-None-Match: " + etag).status()).isEqualTo(304);
  }

  @Test
  void etagConditionsTakePrecedenceOverDateConditions() throws Exception {
    assertThat(statusOfGet("If-Modified-Since: " + FAR_AHEAD)).isEqualTo(304);
    assertThat(statusOfGet("If-Modified-Since: " + LONG_AGO)).isEqualTo(200);
    assertThat(statusOfGet("If-Modified-Since: soon")).isEqualTo(200);
    assertThat(statusOfGet("If-Modified-Since: " + FAR_AHEAD, "If-None-Match: \"x\""))
        .isEqualTo(200);
    String lastModified = http.send("GET " + KEY).header("last-modified");
    assertThat(statusOfGet("If-Modified-Since: " + lastModified)).isEqualTo(304);
    assertThat(statusOfGet("If-Unmodified-Since: " + lastModified)).isEqualTo(200);
    assertThat(statusOfGet("If-Unmodified-Since: " + LONG_AGO)).isEqualTo(412);
    assertThat(statusOfGet("If-Unmodified-Since: " + LONG_AGO, "If-Match: " + etag)).isEqualTo(200);
  }

  @Test
  void readWithIfMatchRequiresAMatchingStrongEtag() throws Exception {
    assertThat(statusOfGet("If-Match: " + etag)).isEqualTo(200);
    assertThat(statusOfGet("If-Match: *")).isEqualTo(200);
    assertThat(statusOfGet("If-Match: W/" + etag)).isEqualTo(412);
    RawConnection.Response failed = http.send("GET " + KEY, "If-Match: \"x\"");
    assertThat(failed.status()).isEqualTo(412);
    assertThat(failed.header("etag")).isEqualTo(etag);
  }

  @Test
  void conditionalGetOfAMissingKeyReturns404() throws Exception {
    http.send("DELETE " + KEY);
    assertThat(statusOfGet("If-None-Match: *")).isEqualTo(404);
    assertThat(statusOfGet("If-Match: *")).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT " + KEY, "DELETE " + KEY})
  void idempotencyKeyIsAcceptedOnlyInAStronglyConsistentBucket(String request) throws Exception {
    RawConnection.Response refused = http.send(request, "Idempotency-Key: a");
    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.text()).contains("\\\"consistency\\\":\\\"strong\\\"");
    http.backend.makeStrong("b");
    assertThat(http.send(request, "Idempotency-Key: " + "a".repeat(129)).status()).isEqualTo(400);
    assertThat(http.backend.requests).isEmpty();
    http.send(request, "Idempotency-Key: " + "a".repeat(128));
    assertThat(((Request.Write) http.backend.requests.poll()).id()).isEqualTo("a".repeat(128));
  }

  @Test
  void conditionalHeadersArePassedToTheStoreAsAPrecondition() throws Exception {
    useStrongBucket();
    put("If-None-Match: *");
    assertThat(precondition()).isEqualTo(Precondition.NothingLive.INSTANCE);
    put("If-Match: *");
    assertThat(precondition()).isEqualTo(Precondition.SomethingLive.INSTANCE);
    put("If-Match: \"a\", W/\"b\"", "If-Match: \"c\"");
    assertThat(precondition()).isEqualTo(new Precondition.Matches(Set.of("a", "c")));
    put("If-Match: W/" + etag);
    assertThat(precondition()).isEqualTo(new Precondition.Matches(Set.of()));
    put("If-None-Match: \"a\", W/\"b\"");
    assertThat(precondition()).isEqualTo(new Precondition.MatchesNone(Set.of("a", "b")));
    http.send("DELETE " + KEY, "If-Match: \"a\"");
    assertThat(precondition()).isEqualTo(new Precondition.Matches(Set.of("a")));
    put("If-Modified-Since: " + LONG_AGO);
    assertThat(precondition()).isNull();
  }

  @Test
  void failedConditionalWriteReturnsTheCurrentEtagAndCausalContext() throws Exception {
    useStrongBucket();
    RawConnection.Response failed = put("If-None-Match: *");
    assertThat(failed.status()).isEqualTo(412);
    assertThat(failed.text()).contains("/problems/precondition-failed");
    assertThat(failed.header("etag")).isEqualTo(etag);
    assertThat(failed.header("aitta-context"))
        .isEqualTo(http.send("GET " + KEY).header("aitta-context"));
    assertThat(put("If-Match: " + etag).status()).isEqualTo(204);
    assertThat(put("If-Match: " + etag).status()).isEqualTo(412);
    http.send("DELETE " + KEY);
    RawConnection.Response gone = put("If-Match: *");
    assertThat(gone.status()).isEqualTo(412);
    assertThat(gone.header("etag")).isNull();
    assertThat(gone.header("aitta-context")).isNotEmpty();
  }

  @Test
  void writeWithConflictingOrUnsupportedConditionalHeadersReturns400() throws Exception {
    useStrongBucket();
    String context = http.send("GET " + KEY).header("aitta-context");
    http.backend.requests.clear();
    String[][] together = {
      {"If-Match: " + etag, "Aitta-Context: " + context},
      {"If-None-Match: *", "Aitta-Context: none"},
      {"If-Match: " + etag, "Aitta-Context:"},
      {"If-Match: *", "If-None-Match: \"a\""},
      {"If-Unmodified-Since: " + LONG_AGO},
      {"If-Unmodified-Since: " + LONG_AGO, "If-Match: " + etag}
    };
    for (String[] headers : together) {
      assertThat(put(headers).status()).as(String.join(", ", headers)).isEqualTo(400);
    }
    assertThat(http.send("DELETE " + KEY, "If-Unmodified-Since: " + LONG_AGO).status())
        .isEqualTo(400);
    assertThat(http.backend.requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"If-Match: abc", "If-None-Match: \"abc", "If-Match:"})
  void rejectsMalformedEtags(String header) throws Exception {
    assertThat(put(header).status()).isEqualTo(400);
    assertThat(statusOfGet(header)).isEqualTo(400);
    assertThat(http.backend.requests).isEmpty();
  }
}
