package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a node without access tokens refuses cross-origin and DNS rebinding requests from
 * browsers.
 */
class CrossOriginTest {
  private static final String WRITE = "POST /v1/buckets/b/keys/k";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  private static int status(String host, String origin) throws Exception {
    try (RawConnection connection = http.connect()) {
      String head = WRITE + " HTTP/1.1\r\nContent-Length: 1\r\nHost: " + host + "\r\n";
      String page = origin == null ? "" : "Origin: " + origin + "\r\n";
      return connection.send(head + page + "\r\nx").read().status();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:8080, http://evil.example",
    "127.0.0.1:8080, http://127.0.0.1",
    "127.0.0.1:8080, http://localhost:8080",
    "localhost:8080, http://localhost:3000",
    "localhost:8080, null",
    "localhost:8080, file://",
    "localhost:8080, http://localhost:8080.evil.example",
    "evil.example, ",
    "evil.example:8080, http://evil.example:8080",
    "127.0.0.1.evil.example, ",
    "localhost.evil.example, ",
    "aitta, ",
    "aitta-0.aitt, ",
    "aitta.example.org, ",
  })
  void rejectsAnUnknownHostOrOriginHeader(String host, String origin) throws Exception {
    assertThat(status(host, origin)).isEqualTo(403);
    assertThat(http.backend.requests).isEmpty();
    String text = http.send("GET /v1/cluster", "Origin: http://evil.example").text();
    assertThat(text)
        .contains(
            "/problems/forbidden", "evil.example", "AITTA_SERVER_NAMES", "AITTA_ALLOWED_ORIGINS");
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:8080, http://127.0.0.1:8080",
    "localhost, http://localhost",
    "LocalHost:8080, http://localhost:8080",
    "n1.localhost:8080, ",
    "[::1]:8080, http://[::1]:8080",
    "10.0.0.7, ",
    "EDGE:8080, http://edge:8080",
    "edge., ",
    "aitta-0, ",
    "aitta-0.aitta:8080, http://aitta-0.aitta:8080",
    "aitta.example, https://aitta.example",
    "aitta.example:443, https://aitta.example",
    "127.0.0.1:8080, https://aitta.example",
    "'', ",
  })
  void acceptsHostAndOriginHeadersThatNameTheNodeOrItsReverseProxy(String host, String origin)
      throws Exception {
    assertThat(status(host, origin)).isEqualTo(204);
  }

  @Test
  void untrustedHostOrOriginIsStillRejectedAfterATrustedRequestWasAccepted() throws Exception {
    assertThat(status("localhost:8080", null)).isEqualTo(204);
    assertThat(status("localhost:8080", "http://evil.example")).isEqualTo(403);
    assertThat(status("evil.example", null)).isEqualTo(403);
    assertThat(status("evil.example", null)).isEqualTo(403);
  }

  @Test
  void responsesHaveNoCorsHeadersByDefault() throws Exception {
    String[] preflight = {"Origin: https://shop.example", "Access-Control-Request-Method: PUT"};
    RawConnection.Response response = http.send("OPTIONS /v1/buckets/b/keys/k", preflight);
    assertThat(response.status()).isEqualTo(403);
    assertThat(response.headers())
        .noneMatch(header -> header.getKey().startsWith("access-control-"))
        .noneMatch(header -> header.getValue().equals("Origin"));
  }

  @Test
  void healthEndpointsAndWebConsoleAcceptAnyHostHeader() throws Exception {
    for (String path : new String[] {"/health/live", "/health/ready", "/"}) {
      try (RawConnection connection = http.connect()) {
        String request = "GET " + path + " HTTP/1.1\r\nHost: some.service\r\n\r\n";
        assertThat(connection.send(request).read().status()).as(path).isEqualTo(200);
      }
    }
    try (RawConnection connection = http.connect()) {
      assertThat(connection.send("GET /v1/cluster HTTP/1.0\r\n\r\n").read().status())
          .isEqualTo(200);
    }
  }
}
