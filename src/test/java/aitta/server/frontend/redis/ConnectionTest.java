package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.Outcome;
import aitta.server.support.security.Protection;
import aitta.server.support.security.TestAuthority;
import aitta.testing.TestLimits;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reply order, closing and size limits of Redis connections. */
class ConnectionTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  /**
   * Some clients send a whole pipeline before they read any reply. They would deadlock if the
   * server stopped reading commands while its replies were unread.
   */
  @Test
  void clientMayWriteItsWholePipelineBeforeItReads() {
    String large = "x".repeat(600_000);
    try (RespClient client = REDIS.connect()) {
      client.ask("SET", "a", large);
      for (int i = 0; i < 40; i++) {
        client.send("GET", "a");
      }
      for (int i = 0; i < 40; i++) {
        client.send("SET", "b" + i, large);
      }
      for (int i = 0; i < 40; i++) {
        assertThat(client.read()).hasSize(large.length() + 2);
      }
      for (int i = 0; i < 40; i++) {
        assertThat(client.read()).isEqualTo("+OK");
      }
    }
  }

  @Test
  void oversizedValueFailsOnlyItsOwnCommand() {
    try (RespClient client = REDIS.connect()) {
      for (int megabytes : new int[] {2, 16, 17, 40}) {
        client.send("SET", "a", "x".repeat(megabytes << 20)).send("GET", "a");
        assertThat(client.read())
            .startsWith("-ERR string exceeds maximum allowed size (1048576 bytes)");
        assertThat(client.read()).isEqualTo("nil");
      }
    }
  }

  @Test
  void repliesToAVeryLongPipelineArriveInOrder() {
    try (RespClient client = REDIS.connect()) {
      client.ask("SET", "large", "x".repeat(10_000));
      Thread sender =
          new Thread(() -> {
            for (int i = 0; i < 2000; i++) {
              client.send("GET", "large").send("ECHO", "" + i);
            }
          });
      sender.start();
      for (int i = 0; i < 2000; i++) {
        assertThat(client.read()).hasSize(10_002);
        assertThat(client.read()).isEqualTo("\"" + i + "\"");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST / HTTP/1.1\r\n", "GET / HTTP/1.1\r\nHost: localhost\r\n"})
  void httpRequestSentToTheRedisPortCannotWriteData(String request) {
    try (RespClient browser = REDIS.connect()) {
      browser.send((request + "SET a 1\r\n").getBytes(StandardCharsets.US_ASCII));
      while (!browser.read().equals("end")) {
        // Skip replies: the request line itself may be a valid GET command.
      }
    }
    assertThat(REDIS.store.isEmpty("redis-0")).isTrue();
  }

  @Test
  void protocolErrorClosesOnlyTheOffendingConnection() {
    try (RespClient good = REDIS.connect();
        RespClient bad = REDIS.connect()) {
      good.ask("SET", "a", "1");
      bad.send("*1\r\n$4\r\nPING\r\n*x\r\nSET a 2\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(bad.read()).isEqualTo("+PONG");
      assertThat(bad.read()).isEqualTo("-ERR Protocol error: invalid multibulk length");
      assertThat(bad.read()).isEqualTo("end");
      assertThat(good.ask("GET", "a")).isEqualTo("\"1\"");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandsOverTlsRunAfterAClose(boolean sendsCloseNotify, @TempDir Path folder)
      throws Exception {
    TestAuthority authority = new TestAuthority(folder, "ca");
    SSLContext context = authority.client(authority.issue("node"));
    Supplier<SSLEngine> engines =
        () -> {
          SSLEngine engine = context.createSSLEngine();
          engine.setUseClientMode(false);
          return engine;
        };
    RunningRedis own = new RunningRedis(new Protection(null, engines, event -> {}));
    CompletableFuture<Void> closed = new CompletableFuture<>();
    own.backend.script = request -> closed.thenApply(done -> own.store.done(request));
    try (Socket tcp = new Socket("127.0.0.1", own.port())) {
      Socket tls = context.getSocketFactory().createSocket(tcp, "127.0.0.1", own.port(), true);
      for (int i = 0; i < 1000; i++) {
        tls.getOutputStream()
            .write("MULTI\r\nINCR n\r\nEXEC\r\n".getBytes(StandardCharsets.US_ASCII));
      }
      (sendsCloseNotify ? tls : tcp).shutdownOutput();
      tcp.setSoTimeout(TestLimits.WAIT_MILLIS);
      tcp.getInputStream().readAllBytes();
      closed.complete(null);
      Awaitility.await().until(() -> own.backend.requests.size() == 1000);
    } finally {
      own.afterAll(null);
    }
  }

  @Test
  void shutdownWaitsForRepliesToCommandsInFlight() {
    RunningRedis own = new RunningRedis(Protection.NONE);
    CompletableFuture<Outcome> late = new CompletableFuture<>();
    own.backend.script = request -> late;
    try (RespClient client = own.connect()) {
      client.send("GET", "a");
      Awaitility.await().until(() -> !own.backend.requests.isEmpty());
      CompletableFuture<?> stopped = own.server.stop(Duration.ofHours(1)).toCompletableFuture();
      // The delay gives a server that does not wait the time to close the connection.
      late.completeOnTimeout(own.store.run("GET", "a"), 500, TimeUnit.MILLISECONDS);
      assertThat(client.read()).isEqualTo("nil");
      assertThat(client.read()).isEqualTo("end");
      stopped.join();
    }
  }
}
