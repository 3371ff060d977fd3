package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Problem;
import aitta.api.text.Json;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the responses to requests that the HTTP parser rejects before any handler sees them. */
@Execution(ExecutionMode.CONCURRENT)
class ParserProblemsTest {
  private static final String PATH = "/v1/buckets/b/keys/";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  private static void isProblem(RawConnection.Response response, int status, String name)
      throws Exception {
    assertThat(response.status()).as(response.toString()).isEqualTo(status);
    assertThat(response.header("content-type")).isEqualTo("application/problem+json");
    assertThat(response.header("vary")).isEqualTo("Accept");
    assertThat(response.header("cache-control")).isEqualTo("no-cache");
    Problem problem = Json.MAPPER.readValue(response.body(), Problem.class);
    assertThat(problem.type()).isEqualTo("/problems/" + name);
    assertThat(problem.status()).isEqualTo(status);
    assertThat(problem.detail()).isNotEmpty();
  }

  private static RawConnection.Response sent(String text) throws Exception {
    try (RawConnection connection = http.connect()) {
      RawConnection.Response response = connection.send(text).read();
      assertThat(connection.isAtEnd()).isTrue();
      return response;
    }
  }

  @Test
  void uriLongerThanEightKibReturns414() throws Exception {
    String path = PATH + "k".repeat(8192 - PATH.length());
    // The URI is accepted, but the key is too long.
    assertThat(http.send("GET " + path).status()).isEqualTo(400);
    isProblem(http.send("GET " + path + "k"), 414, "uri-too-long");
    isProblem(http.send("GET " + PATH + "k?" + "x".repeat(100_000)), 414, "uri-too-long");
  }

  @Test
  void oversizedOrTooManyHeadersReturn431() throws Exception {
    isProblem(http.send("GET " + PATH + "k", "X: " + "x".repeat(10_000)), 431, "headers-too-large");
    isProblem(http.send("GET " + PATH + "k", "X".repeat(100) + ": x"), 431, "headers-too-large");
    String[] many = new String[70];
    java.util.Arrays.fill(many, "X: y");
    isProblem(http.send("GET " + PATH + "k", many), 431, "headers-too-large");
  }

  @Test
  void excessiveTotalHeaderSizeReturns431() throws Exception {
    String[] long8 = new String[8];
    java.util.Arrays.fill(long8, "X: " + "x".repeat(8_000));
    assertThat(http.send("GET /health/live", long8).status()).isEqualTo(200);
    java.util.Arrays.fill(long8, "X: " + "x".repeat(9_000));
    isProblem(http.send("GET /health/live", long8), 431, "headers-too-large");
  }

  @Test
  void httpParserAcceptsACausalContextHeaderOfMaximumLength() throws Exception {
    RawConnection.Response response =
        http.sendWithBody("PUT " + PATH + "k", "x", "Aitta-Context: " + "A".repeat(8192));
    isProblem(response, 400, "invalid-request");
    assertThat(response.text()).contains("Aitta-Context");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FOO", "get", "PURGE", "PROPFIND", "ABCDEFGHIJKLMNOPQRSTUVWXYZ"})
  void unknownMethodReturns501(String method) throws Exception {
    isProblem(http.send(method + " " + PATH + "k"), 501, "not-implemented");
  }

  @Test
  void connectMethodOrUnsupportedTransferEncodingReturns501() throws Exception {
    isProblem(http.send("CONNECT edge:80"), 501, "not-implemented");
    isProblem(http.send("PUT " + PATH + "k", "Transfer-Encoding: gzip"), 501, "not-implemented");
  }

  @Test
  void unsupportedHttpVersionReturns505() throws Exception {
    isProblem(sent("GET / HTTP/3.0\r\nHost: edge\r\n\r\n"), 505, "version-not-supported");
  }

  @ParameterizedTest
  @CsvSource({"%zz", "%", "%1", "a#b", "a\u00e4b", "a\u00ff"})
  void malformedRequestTargetReturns400(String name) throws Exception {
    isProblem(http.send("GET " + PATH + name), 400, "invalid-request");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/cluster HTTP/1.1\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: localhost\r\nHost: b\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost edge\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: edge\r\nContent-Length: x\r\n\r\n",
        "GET /v1/cluster HTTP/1.1\r\nHost: edge\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n",
        "PUT /v1/a HTTP/1.1\r\nHost: e\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n",
        "HEAD /v1/cluster HTTP/1.1\r\nHost: edge\r\nContent-Length: 1\r\n\r\nx",
        "\u0016\u0003\u0001\u0002\u0000 hello tls\r\n\r\n",
        "\r\n\r\n GET /health/live HTTP/1.1\r\n\r\n",
        "hello there\r\n\r\n"
      })
  void malformedRequestGetsAJsonErrorResponseBeforeTheConnectionCloses(String text)
      throws Exception {
    RawConnection.Response response = sent(text);
    assertThat(response.header("content-type")).isEqualTo("application/problem+json");
    assertThat(response.status()).isIn(400, 501);
    assertThat(response.header("connection")).isEqualTo("close");
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(strings = {"hello", "GET /v1/cluster HTTP/1.1\r\nHost: e"})
  void incompleteRequestHeadersTimeOutWith400(String text) throws Exception {
    TestHttpServer server =
        TestHttpServer.start(TestHttpServer.options().headTimeout(Duration.ofSeconds(1)).build());
    try (RawConnection connection = server.connect()) {
      isProblem(server.advanceUntilResponse(connection.send(text)), 400, "invalid-request");
      assertThat(connection.isAtEnd()).isTrue();
    } finally {
      server.afterAll(null);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"hello\r\n", "GET\n"})
  void nonHttpRequestLineReturns400AtTheHeadTimeout(String line) throws Exception {
    TestHttpServer server =
        TestHttpServer.start(TestHttpServer.options().headTimeout(Duration.ofSeconds(3)).build());
    try (RawConnection connection = server.connect()) {
      isProblem(server.advanceUntilResponse(connection.send(line)), 400, "invalid-request");
    } finally {
      server.afterAll(null);
    }
  }

  @Test
  void garbageOnOneConnectionDoesNotAffectOthers() throws Exception {
    java.util.Random random = new java.util.Random(8);
    try (RawConnection other = http.connect()) {
      for (int i = 0; i < 50; i++) {
        byte[] noise = new byte[random.nextInt(1, 2_000)];
        random.nextBytes(noise);
        try (RawConnection connection = http.connect()) {
          connection.send(noise).send("\r\n\r\n");
        }
        other.send(TestHttpServer.request("GET /health/live", ""));
        assertThat(other.read().status()).isEqualTo(200);
      }
    }
  }

  @Test
  void servesClientsThatUseHttpVersion1Point0() throws Exception {
    assertThat(sent("GET /health/live HTTP/1.0\r\n\r\n").status()).isEqualTo(200);
  }
}
