package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.server.frontend.http.bucket.AbortedStreamLog;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.metrics.NodeMetrics;
import aitta.server.support.config.SecuritySettings;
import aitta.server.support.security.AuditEvent;
import aitta.server.support.security.Credentials;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Principal;
import aitta.server.support.security.Protection;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensFile;
import aitta.testing.TestLimits;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.event.Logging;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests what the metrics, logs and reports of the HTTP port say about a client. */
class TenantObservationTest {
  private static final String SHOP = TokenText.fresh("shop", new Random(1));
  private static final String BANK = TokenText.fresh("bank", new Random(2));
  private static final String MONITOR = TokenText.fresh("prometheus", new Random(3));
  private static final String KEY = "/v1/buckets/shop/keys/hunter2";

  private final Queue<AuditEvent> audit = new ConcurrentLinkedQueue<>();
  private Credentials credentials;
  private NodeMetrics metrics;
  private TestHttpServer http;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    Path tokens =
        Files.write(
            folder.resolve("tokens"),
            List.of(
                line(SHOP, "writer:bucket=shop"),
                line(BANK, "admin:prefix=bank"),
                line(MONITOR, "monitor")));
    credentials =
        Credentials.open(
            new SecuritySettings(
                false, Optional.empty(), Optional.of(tokens), Optional.empty(), Optional.empty()));
    metrics = new NodeMetrics(Duration.ZERO, credentials);
    http =
        TestHttpServer.start(
            TestHttpServer.options().trustedProxies("127.0.0.0/8").build(),
            metrics,
            new Protection(credentials.tokens(), null, audit::add));
  }

  @AfterEach
  void stop() {
    http.afterAll(null);
    metrics.close();
    credentials.close();
  }

  @Test
  void requestsAndTheirBodiesAreCountedForTheirToken() throws IOException {
    http.sendWithBody("PUT " + KEY, "x".repeat(90_000), bearer(SHOP));
    http.send("GET " + KEY, bearer(SHOP));
    http.send("HEAD " + KEY, bearer(SHOP));
    try (RawConnection stream = http.connect()) {
      String accept = "Accept: application/x-ndjson";
      stream.send(TestHttpServer.request("GET /v1/buckets/shop/keys", "", bearer(SHOP), accept));
      await()
          .until(() ->
              metrics
                  .text(Principal.ANYONE)
                  .toCompletableFuture()
                  .join()
                  .contains("shop\"} 90018.0"));
    }

    assertThat(scrape(MONITOR))
        .contains(
            "aitta_token_requests_total{protocol=\"http\",token=\"shop\"} 4.0",
            "aitta_token_received_bytes_total{protocol=\"http\",token=\"shop\"} 90000.0",
            "aitta_token_sent_bytes_total{protocol=\"http\",token=\"shop\"} 90018.0",
            "aitta_token_requests_total{protocol=\"http\",token=\"bank\"} 0.0");
  }

  @Test
  void refusalsAreCountedByCauseEvenBeforeTheAccessCheckAndInsideBatches() throws IOException {
    http.send("GET " + KEY, bearer(SHOP)); // A missing key is no refusal.
    http.send("GET " + KEY + "?nonsense", bearer(SHOP));
    http.send("GET /v1/buckets/bank/keys/k", bearer(SHOP));
    String batch = "{\"operations\":[{\"op\":\"get\",\"bucket\":\"bank\",\"key\":\"k\"}]}";
    assertThat(
            http.sendWithBody(
                    "POST /v1/batch", batch, bearer(SHOP), "Content-Type: application/json")
                .status())
        .isEqualTo(200);
    http.send("GET " + KEY, bearer("shop.invalid"));
    http.send("GET " + KEY, bearer("invented.invalid"));
    http.unseen = Duration.ofHours(1);
    assertThat(http.send("GET " + KEY, bearer(SHOP)).status()).isEqualTo(429);

    String text = scrape(MONITOR);
    assertThat(text).doesNotContain("invented");
    assertThat(text.lines())
        .filteredOn(line -> line.startsWith("aitta_token_refusals") && !line.endsWith(" 0.0"))
        .map(line -> line.substring(line.indexOf('{')))
        .containsExactlyInAnyOrder(
            "{cause=\"invalid\",protocol=\"http\",token=\"shop\"} 1.0",
            "{cause=\"overloaded\",protocol=\"http\",token=\"shop\"} 1.0",
            "{cause=\"unauthorized\",protocol=\"http\",token=\"shop\"} 2.0");
  }

  @Test
  void tenantSeesNoOtherTenantInTheMetricsOrTheirHistory() throws IOException {
    http.send("GET " + KEY, bearer(SHOP));
    metrics.remember();

    assertThat(scrape(BANK))
        .contains("token=\"bank\"", "aitta_http_requests_seconds_count")
        .doesNotContain("shop", "token=\"prometheus\"");
    assertThat(metrics.history(1).series()).isNotEmpty().noneMatch(name -> name.contains("shop"));
  }

  @Test
  void auditLogAndSlowReportNameTheClientOfATrustedProxy() throws IOException {
    http.send("GET " + KEY, "X-Forwarded-For: 6.6.6.6", "x-forwarded-for: 1.2.3.4:55, 127.0.0.2");
    http.backend.script =
        request -> {
          http.backend.scope.trace().leaderSpent(20_000_000, 0);
          return CompletableFuture.supplyAsync(
              () -> FakeStore.valueOf(new byte[1]),
              CompletableFuture.delayedExecutor(21, TimeUnit.MILLISECONDS));
        };
    http.send("GET " + KEY, bearer(SHOP), "X-Forwarded-For: 6.6.6.6, 4.3.2.1");

    assertThat(audit).extracting(AuditEvent::remote).containsExactly("1.2.3.4:55");
    assertThat(http.backend.activity().slow().entries())
        .extracting("client.host")
        .contains("4.3.2.1");
  }

  @Test
  void internalErrorIsLoggedWithoutKeyAndValue() throws IOException {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Problems.class);
    logger.addAppender(log);
    http.backend.script =
        request ->
            CompletableFuture.supplyAsync(
                () -> FakeStore.valueOf(new byte[Integer.parseInt("hunter2")]));
    try {
      assertThat(http.sendWithBody("PUT " + KEY, "hunter2", bearer(SHOP)).status()).isEqualTo(500);
    } finally {
      logger.detachAppender(log);
    }

    ILoggingEvent event = log.list.get(0);
    assertThat(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()))
        .contains(Key.of("shop", "hunter2").shortHash(), "NumberFormatException")
        .doesNotContain("hunter2");
  }

  /** The texts are those of Pekko HTTP 1.4. */
  @Test
  void pekkosOwnMessagesLoseTheUriAndQuotedExceptions() {
    TestKit probe = new TestKit(TestHttpServer.SYSTEM);
    TestHttpServer.SYSTEM.eventStream().subscribe(probe.getRef(), Logging.LogEvent.class);
    AbortedStreamLog log = new AbortedStreamLog(TestHttpServer.SYSTEM);

    log.error(
        new IllegalStateException("a bug"),
        "Response stream for [GET " + KEY + "] failed with 'got hunter2'. Aborting connection.");
    log.notifyWarning(
        "Sending an 2xx 'early' response before end of request for http://a"
            + KEY
            + "?after=hunter2 received...");

    TestHttpServer.SYSTEM.eventStream().unsubscribe(probe.getRef());
    assertThat(probe.receiveN(2, Duration.ofMillis(TestLimits.WAIT_MILLIS)))
        .map(event -> ((Logging.LogEvent) event).message())
        .containsExactly(
            "Response stream for [GET * failed with *",
            "Sending an 2xx 'early' response before end of request for * received...");
  }

  private String scrape(String token) throws IOException {
    return new String(http.send("GET /metrics", bearer(token)).body(), StandardCharsets.UTF_8);
  }

  private static String bearer(String token) {
    return "Authorization: Bearer " + token;
  }

  private static String line(String token, String grant) {
    String name = token.substring(0, token.indexOf('.'));
    return TokensFile.line(name, TokenText.hash(token), List.of(Grant.parse(grant)));
  }
}
