package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.connection.ConnectionServer;
import aitta.server.frontend.connection.HttpLayerPool;
import aitta.server.support.security.Protection;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests which clients share an HTTP layer with the server's settings. Each layer caches its own
 * instance of the Host header, which therefore identifies the layer.
 */
class HttpLayerPoolTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String GET = TestHttpServer.request("GET /a", "", "Authorization: Bearer x");

  private final Materializer materializer = Materializer.matFromSystem(TestHttpServer.SYSTEM);
  private ConnectionServer server;
  private volatile HttpRequest last;

  @BeforeEach
  void bind() throws IOException {
    ActorSystem system = TestHttpServer.SYSTEM;
    AdmissionQueue queue = new AdmissionQueue(system.dispatcher(), System::nanoTime, 1, 1);
    HttpLayerPool pool =
        new HttpLayerPool(
            HttpServer.blueprint(system, TestHttpServer.options().build(), Protection.NONE),
            this::echo,
            materializer);
    server =
        ConnectionServer.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new ConnectionServer.Limits(100, HOUR, HOUR, TestLimits.FACTOR, queue),
            client -> client.queueIn(queue, () -> pool.lendTo(client), null));
  }

  @AfterEach
  void close() {
    server.close();
  }

  private CompletionStage<HttpResponse> echo(HttpRequest request, ClientConnection client) {
    client.begun();
    last = request;
    client.answered();
    return CompletableFuture.completedFuture(
        HttpResponse.create().withEntity(request.getUri().path()));
  }

  private RawConnection send(String request) throws IOException {
    return new RawConnection(server.address()).send(request);
  }

  private HttpHeader lastHeader(String name) {
    return last.getHeader(name).orElseThrow();
  }

  @Test
  void clientsShareALayerThatCachesNoToken() {
    // A layer returns to the pool only after its client may have read the response.
    Awaitility.await()
        .untilAsserted(
            () -> {
              try (RawConnection first = send(GET)) {
                first.read();
                HttpHeader layer = lastHeader("host");
                HttpHeader token = lastHeader("authorization");
                Awaitility.await().pollDelay(Duration.ofMillis(20)).until(() -> true);
                try (RawConnection second = send(GET)) {
                  assertThat(second.read().text()).isEqualTo("/a");
                  assertThat(lastHeader("host")).isSameAs(layer);
                  assertThat(lastHeader("authorization")).isEqualTo(token).isNotSameAs(token);
                }
                assertThat(first.send(TestHttpServer.request("GET /b", "")).read().text())
                    .isEqualTo("/b");
              }
            });
  }

  static Stream<String> requestsThatMayLeaveStateBehind() {
    return Stream.of(
        "GET /a HTTP/1.1\nHost: edge\n\n"
            + TestHttpServer.request("PUT /a", "", "Content-Length: 9"),
        GET + "PUT /smuggled HTTP/1.1\r\nRest: ",
        TestHttpServer.request("PUT /a", "ab") + "c",
        TestHttpServer.request("PUT /a", "", "Content-Length: 200"),
        TestHttpServer.request("PUT /a", "", "Transfer-Encoding: chunked"),
        TestHttpServer.request("PUT /a", "ab", "Expect: 100-continue"),
        TestHttpServer.request("PUT /a", "x".repeat(17_000)),
        TestHttpServer.request("GET /a", "", "Connection: close"),
        TestHttpServer.request("GET /a", "", "Connection: keep-alive", "Connection: close"),
        TestHttpServer.request("GET /a", "", "X: " + (char) 0xc0 + (char) 0),
        "GET /a HTTP/1.0\r\nHost: edge\r\n\r\n");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("requestsThatMayLeaveStateBehind")
  void layerIsNotSharedAfter(String request) throws IOException {
    try (RawConnection first = send(request)) {
      first.read();
      HttpHeader layer = lastHeader("host");
      for (int i = 0; i < 5; i++) {
        try (RawConnection other =
            send(TestHttpServer.request("GET /b", "", "Connection: close"))) {
          assertThat(other.read().text()).isEqualTo("/b");
          assertThat(lastHeader("host")).isNotSameAs(layer);
        }
      }
    }
  }
}
