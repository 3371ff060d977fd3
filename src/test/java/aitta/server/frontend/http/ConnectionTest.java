package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.Outcome;
import aitta.server.support.security.Protection;
import aitta.server.support.security.TestAuthority;
import aitta.testing.Background;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the detection of client disconnects, the timeout for receiving request headers, and the
 * connection limit.
 */
class ConnectionTest {
  private static final String PUT = TestHttpServer.request("PUT /v1/buckets/b/keys/k", "v");
  private static final String GET = TestHttpServer.request("GET /v1/buckets/b/keys/k", "");
  private static final String LIVE = TestHttpServer.request("GET /health/live", "");

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @Test
  void respondsToBufferedPipelinedRequestsInOrder() throws Exception {
    CompletableFuture<Outcome> late = new CompletableFuture<>();
    http.backend.script = request -> late;
    try (RawConnection client = http.connect()) {
      client.send(PUT);
      Awaitility.await().until(() -> http.backend.requests.size() == 1);
      String health = "GET /health/live HTTP/1.1\r\nHost: ";
      for (String part : new String[] {health, "edge\r\n\r\n", health + "edge\r\n", "\r\n"}) {
        client.send(part);
      }
      late.complete(new Outcome.Overloaded("busy"));
      assertThat(client.read().status()).isEqualTo(429);
      assertThat(client.read().status()).isEqualTo(200);
      assertThat(client.read().status()).isEqualTo(200);
    }
  }

  /** Pekko's parser caches header values, and treats a folded one differently if it is cached. */
  @Test
  void responseDoesNotRevealWhichContentTypesOtherClientsHaveSent() throws Exception {
    String put = "PUT /v1/buckets/b/keys/k";
    assertThat(http.sendWithBody(put, "v", "Content-Type: text/used").status()).isEqualTo(204);
    assertThat(http.sendWithBody(put, "v", "Content-Type: text/used\r\n ;a=b").status())
        .isEqualTo(http.sendWithBody(put, "v", "Content-Type: text/other\r\n ;a=b").status());
  }

  @Tag("extended")
  @Test
  void headerTimeoutAppliesOnlyToPartiallyReceivedRequests() throws Exception {
    TestHttpServer server =
        TestHttpServer.start(TestHttpServer.options().headTimeout(Duration.ofSeconds(1)).build());
    try (RawConnection idle = server.connect();
        RawConnection silent = server.connect();
        RawConnection slow = server.connect()) {
      assertThat(idle.send(LIVE).read().status()).isEqualTo(200);
      assertThat(slow.send(LIVE).read().status()).isEqualTo(200);
      assertThat(server.advanceUntilResponse(slow.send("GET /health")).status()).isEqualTo(400);
      assertThat(slow.isAtEnd()).isTrue();
      assertThat(idle.send(LIVE).read().status()).isEqualTo(200);
      assertThat(silent.send(LIVE).read().status()).isEqualTo(200);
    } finally {
      server.afterAll(null);
    }
  }

  private static void awaitClose(Socket socket) {
    try {
      socket.getInputStream().readAllBytes();
    } catch (IOException reset) {
      // A reset closes the connection too.
    }
  }

  @Test
  void headerTimeoutLimitsATlsHandshakeButNotTheWaitForTheFirstRequest(@TempDir Path folder)
      throws Exception {
    TestAuthority authority = new TestAuthority(folder, "ca");
    SSLContext context = authority.client(authority.issue("node"));
    Supplier<SSLEngine> engines =
        () -> {
          SSLEngine engine = context.createSSLEngine();
          engine.setUseClientMode(false);
          return engine;
        };
    TestHttpServer server =
        TestHttpServer.start(
            TestHttpServer.options().headTimeout(Duration.ofSeconds(1)).build(),
            new Protection(null, engines, event -> {}));
    int port = server.server.address().getPort();
    try (SSLSocket pooled = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
        Socket stalled = new Socket("127.0.0.1", port)) {
      // With TLS 1.2, the server finishes the handshake before the client does.
      pooled.setEnabledProtocols(new String[] {"TLSv1.2"});
      pooled.setSoTimeout(TestLimits.WAIT_MILLIS);
      pooled.startHandshake();
      stalled.getOutputStream().write(22); // A handshake record begins with this byte.
      CompletableFuture<?> closed = Background.run(() -> awaitClose(stalled));
      Awaitility.await()
          .until(() -> {
            server.advance(Duration.ofSeconds(10));
            return closed.isDone();
          });

      pooled.getOutputStream().write(LIVE.getBytes(StandardCharsets.US_ASCII));
      assertThat(pooled.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    } finally {
      server.afterAll(null);
    }
  }
}
