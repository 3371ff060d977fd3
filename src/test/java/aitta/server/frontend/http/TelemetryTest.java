package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import aitta.server.cluster.request.RequestTrace;
import aitta.server.frontend.http.request.RequestKind;
import aitta.server.frontend.http.request.Telemetry;
import aitta.server.support.metrics.FailureCause;
import aitta.server.support.metrics.TokenUsage;
import aitta.server.support.security.Principal;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class TelemetryTest {
  private static final String KEY = "GET /v1/buckets/b/keys/k";
  private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

  private final List<String> counted = new CopyOnWriteArrayList<>();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private Duration slow = Duration.ofDays(1);
  private TestHttpServer running;

  @BeforeEach
  void listen() {
    log.start();
    logger().addAppender(log);
  }

  @AfterEach
  void stop() {
    logger().detachAppender(log);
    if (running != null) {
      running.afterAll(null);
    }
  }

  @Test
  void httpRequestsAreCountedByOperationTypeAndStatus() throws IOException {
    start();
    running.send(KEY);
    running.send("DELETE /v1/buckets/b/keys/k");
    running.send("GET /health/live");
    running.send("GET /nowhere");
    running.send("PATCH /v1/buckets/b/keys/k");
    assertThat(counted)
        .containsExactly("READ 404", "DELETE 204", "HEALTH 200", "OTHER 404", "OTHER 405");
  }

  @Test
  void internalErrorCountsAsAFailure() throws IOException {
    start();
    running.backend.script = request -> CompletableFuture.failedFuture(new RuntimeException("bug"));
    running.send(KEY);
    assertThat(counted).containsExactly("INTERNAL", "READ 500");
  }

  @Test
  void servesPrometheusMetricsWhileTheNodeIsNotReady() throws IOException {
    start();
    running.backend.notReady = "starting";
    RawConnection.Response response = running.send("GET /metrics");
    assertThat(response.status()).isEqualTo(200);
    assertThat(new String(response.body(), StandardCharsets.UTF_8)).isEqualTo("all figures\n");
    assertThat(response.header("content-type")).startsWith("text/plain; version=0.0.4");
    assertThat(response.header("cache-control")).isEqualTo("no-cache");
    assertThat(running.send("HEAD /metrics").status()).isEqualTo(200);
    assertThat(running.send("POST /metrics").status()).isEqualTo(405);
  }

  @Test
  void echoesAValidRequestIdAndGeneratesOneOtherwise() throws IOException {
    start();
    assertThat(running.send(KEY, "X-Request-Id: order-7/a").header("x-request-id"))
        .isEqualTo("order-7/a");
    String fresh = running.send(KEY).header("x-request-id");
    assertThat(fresh).matches("[0-9a-f]{16}");
    assertThat(running.send(KEY).header("x-request-id")).isNotEqualTo(fresh);
    for (String odd : List.of("two words", "x".repeat(129))) {
      assertThat(running.send(KEY, "X-Request-Id: " + odd).header("x-request-id"))
          .matches("[0-9a-f]{16}");
    }
  }

  @Test
  void echoesTraceparentOnlyIfItIsValid() throws IOException {
    start();
    assertThat(running.send(KEY, "traceparent: " + TRACE).header("traceparent")).isEqualTo(TRACE);
    assertThat(running.send(KEY, "traceparent: 00-x-y-01").header("traceparent")).isNull();
    assertThat(running.send(KEY).header("traceparent")).isNull();
  }

  @Test
  void slowRequestsAreLoggedWithTheirTrace() throws IOException {
    slow = Duration.ZERO;
    start();
    running.send(KEY, "X-Request-Id: order-7", "traceparent: " + TRACE);
    assertThat(log.list).hasSize(1);
    assertThat(log.list.get(0).getFormattedMessage())
        .startsWith(
            "request order-7 (traceparent "
                + TRACE
                + ") GET /v1/buckets/b/keys/#6e32641b32b6 returned 404")
        .containsPattern("[0-9.]+ ms asked n2, [0-9.]+ ms answer of n2$");
  }

  @Test
  void slowRequestIsListedWithItsKeyAndClient() throws IOException {
    start();
    running.backend.script =
        request -> {
          running.backend.scope.trace().leaderSpent(20_000_000, 0);
          return CompletableFuture.supplyAsync(
              () -> FakeStore.valueOf(new byte[1]),
              CompletableFuture.delayedExecutor(21, TimeUnit.MILLISECONDS));
        };

    running.send(KEY, "User-Agent: shop/2 (test)");

    assertThat(running.backend.activity().slow().entries())
        .extracting("operation", "bucket", "key", "client.name", "executingMicros")
        .containsExactly(tuple("GET (read)", "b", "k", "shop/2%20(test)", 20_000L));
  }

  @Test
  void slowRequestsDoNotFloodTheLog() throws IOException {
    long startNanos = System.nanoTime();
    slow = Duration.ZERO;
    start();
    for (int i = 0; i < 100; i++) {
      running.send("GET /health/live");
    }
    // Each second allows ten requests, and one line that counts the others.
    long seconds = 1 + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
    assertThat((long) log.list.size()).isBetween(10L, 11 * seconds);
  }

  @Test
  void requestTraceKeepsALimitedNumberOfSteps() {
    RequestTrace trace = RequestTrace.begin();
    for (int i = 0; i < 60; i++) {
      trace.add("asked", null);
    }
    assertThat(trace.toString()).endsWith(" ms asked, and 12 more steps");
    RequestTrace.NONE.add("asked", null);
    assertThat(RequestTrace.NONE.toString()).isEmpty();
  }

  @Test
  void countsOnlyExpiredWritesAsDropped() throws Exception {
    start();
    running.send("DELETE /v1/buckets/b/keys/k");
    running.unseen = Duration.ofHours(1);
    running.send("GET /v1/buckets/b/keys/k");
    assertThat(counted).doesNotContain("dropped");
    running.send("DELETE /v1/buckets/b/keys/k");
    assertThat(counted).containsOnlyOnce("dropped");
  }

  private void start() {
    running =
        TestHttpServer.start(
            TestHttpServer.options().build(),
            new Telemetry() {
              @Override
              public void answered(RequestKind kind, int status, long nanos) {
                assertThat(nanos).isPositive();
                counted.add(kind + " " + status);
              }

              @Override
              public TokenUsage tokenUsage() {
                return TokenUsage.NONE;
              }

              @Override
              public void failed(FailureCause cause) {
                counted.add(cause.name());
              }

              @Override
              public void droppedWrite() {
                counted.add("dropped");
              }

              @Override
              public CompletionStage<String> text(Principal client) {
                return CompletableFuture.completedFuture("all figures\n");
              }

              @Override
              public Duration slowRequest() {
                return slow;
              }
            });
  }

  private static ch.qos.logback.classic.Logger logger() {
    return (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("aitta.slow-request");
  }
}
