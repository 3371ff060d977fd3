package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Request;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how raw request paths are decoded and routed. */
class PathsTest {

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  private static Key keyOf(String path) throws Exception {
    RawConnection.Response response = http.send("GET " + path);
    Request request = http.backend.requests.poll();
    assertThat(request).as(path + " " + response).isNotNull();
    return request.key();
  }

  @Test
  void keysMayContainArbitraryBytes() throws Exception {
    Random random = new Random(4);
    try (RawConnection connection = http.connect()) {
      for (int i = 0; i < 300; i++) {
        byte[] name = new byte[random.nextInt(1, 60)];
        random.nextBytes(name);
        Key key = new Key("b", name);
        connection.send(TestHttpServer.request("GET /v1/buckets/b/keys/" + key.encodedName(), ""));
        assertThat(connection.read().status()).isEqualTo(404);
        assertThat(http.backend.requests.poll().key()).isEqualTo(key);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "..,..",
    ".,.",
    "%2E%2e,..",
    "%2e,.",
    "a%2Fb,a/b",
    "%2F..%2F..,/../..",
    "a+b,a+b",
    "a%20b,a b",
    "%3F%23%25,?#%",
    "a;b=c,a;b=c",
    "a:b@c,a:b@c",
    "a|b[c]d,a|b[c]d",
    "%C3%A4,ä",
    "~!$&'()*,~!$&'()*"
  })
  void keysAreDecodedOnceAndNeverNormalized(String raw, String name) throws Exception {
    assertThat(keyOf("/v1/buckets/b/keys/" + raw)).isEqualTo(Key.of("b", name));
    assertThat(keyOf("http://edge/v1/buckets/b/keys/" + raw)).isEqualTo(Key.of("b", name));
  }

  @Test
  void preservesKeyBytesThatAreNotValidUtf8() throws Exception {
    assertThat(keyOf("/v1/buckets/b/keys/%00%FF%C3").name()).containsExactly(0, 0xff, 0xc3);
  }

  @Test
  void keyLengthIsLimitedTo1024Bytes() throws Exception {
    assertThat(keyOf("/v1/buckets/b/keys/" + "%FF".repeat(1024)).name()).hasSize(1024);
    RawConnection.Response response = http.send("GET /v1/buckets/b/keys/" + "k".repeat(1025));
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.text()).contains("1 to 1024 bytes, not 1025");
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "A-z_0.9", "_x", "-x", "%62"})
  void acceptsValidBucketNames(String bucket) throws Exception {
    keyOf("/v1/buckets/" + bucket + "/keys/k");
    assertThat(http.send("GET /v1/buckets/" + bucket).status()).isEqualTo(200);
  }

  @Test
  void bucketNameIsLimitedTo128Characters() throws Exception {
    keyOf("/v1/buckets/" + "b".repeat(128) + "/keys/k");
    assertThat(http.send("GET /v1/buckets/" + "b".repeat(129) + "/keys/k").status()).isEqualTo(400);
  }

  @ParameterizedTest
  @ValueSource(strings = {".b", "..", ".", "", "a%2Fb", "a+b", "%C3%A4", "a%00", "a~"})
  void rejectsInvalidBucketNames(String bucket) throws Exception {
    RawConnection.Response key = http.send("GET /v1/buckets/" + bucket + "/keys/k");
    assertThat(key.status()).isEqualTo(400);
    assertThat(key.text()).contains("bucket '", "128 characters");
    assertThat(http.send("PUT /v1/buckets/" + bucket).status()).isEqualTo(400);
    assertThat(http.backend.requests).isEmpty();
  }

  @Test
  void emptyKeyIsRefused() throws Exception {
    assertThat(http.send("GET /v1/buckets/b/keys/").text()).contains("1 to 1024 bytes, not 0");
    assertThat(http.send("PUT /v1/buckets/b/keys/?w=1").status()).isEqualTo(400);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v1",
        "/v1/",
        "/v2/buckets/b",
        "/v1/buckets/b/keys/a/b",
        "/v1/buckets/b/keys/a/",
        "/v1/buckets/b/",
        "/v1/buckets/b/keys%2Fa",
        "/v1/buckets/b/Keys/a",
        "//v1/cluster",
        "/v1/cluster/",
        "/v1/buckets/b/../b/keys/a",
        "/%76%31/cluster",
        "/health"
      })
  void unknownPathIsNotFound(String path) throws Exception {
    for (String method : new String[] {"GET ", "PUT ", "DELETE "}) {
      RawConnection.Response response = http.send(method + path);
      assertThat(response.status()).as(method + path).isEqualTo(404);
      assertThat(response.text()).contains("/problems/not-found").endsWith("}\n");
      assertThat(response.header("vary")).isEqualTo("Accept");
      assertThat(response.header("cache-control")).isEqualTo("no-cache");
    }
    assertThat(http.backend.requests).isEmpty();
  }

  @Test
  void errorForASlashInAKeySuggestsPercentEncoding() throws Exception {
    assertThat(http.send("GET /v1/buckets/b/keys/a/b").text()).contains("%2F");
  }

  @Test
  void errorSuggestsTheCorrectUrlIfThePathOmitsTheWordKeys() throws Exception {
    RawConnection.Response response = http.sendWithBody("PUT /v1/buckets/barn/rye", "twelve");
    assertThat(response.status()).isEqualTo(404);
    assertThat(response.text()).contains("to address a key, use /v1/buckets/barn/keys/rye");
    assertThat(http.send("GET /v1/buckets/barn/").text()).doesNotContain("to address a key, use");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "PATCH;/v1/buckets/b/keys/k;GET, HEAD, PUT, POST, DELETE, OPTIONS",
        "TRACE;/v1/buckets/b/keys/k;GET, HEAD, PUT, POST, DELETE, OPTIONS",
        "POST;/v1/buckets/b;GET, HEAD, PUT, DELETE, OPTIONS",
        "PUT;/v1/cluster;GET, HEAD, OPTIONS",
        "DELETE;/v1/cluster/ring;GET, HEAD, OPTIONS",
        "POST;/v1/cluster/locate?bucket=b&key=k;GET, HEAD, OPTIONS",
        "POST;/health/live;GET, HEAD, OPTIONS",
        "PUT;/health/ready;GET, HEAD, OPTIONS"
      })
  void unsupportedMethodReturns405WithAllowHeader(String method, String path, String allowed)
      throws Exception {
    RawConnection.Response wrong = http.send(method + " " + path);
    assertThat(wrong.status()).isEqualTo(405);
    assertThat(wrong.header("allow")).isEqualTo(allowed);
    assertThat(wrong.text()).contains("/problems/method-not-allowed");
    assertThat(wrong.header("vary")).isEqualTo("Accept");
    RawConnection.Response options = http.send("OPTIONS " + path);
    assertThat(options.status()).isEqualTo(204);
    assertThat(options.header("allow")).isEqualTo(allowed);
  }

  @Test
  void asteriskAsRequestPathIsValidOnlyForTheOptionsMethod() throws Exception {
    assertThat(http.send("OPTIONS *").status()).isEqualTo(204);
    assertThat(http.send("GET *").status()).isEqualTo(404);
  }

  @Test
  void keysArePercentEncodedInErrorMessages() throws Exception {
    String text = http.send("GET /v1/buckets/b/keys/a%20%FF%22").text();
    assertThat(text).contains("key a%20%FF%22 has no live version");
  }
}
