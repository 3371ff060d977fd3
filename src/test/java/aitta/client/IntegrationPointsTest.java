package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.server.support.security.TestAuthority;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests tokens, headers, proxies, logging and the listener. */
class IntegrationPointsTest extends ScriptedClientTestBase {
  @Test
  void eachCallSendsTheCurrentToken() {
    Iterator<String> tokens = List.of("old", "new").iterator();
    AittaClient client = open(builder().tokenSupplier(tokens::next));

    client.get(KEY);
    client.get(KEY);

    assertThat(client.async().get(KEY)).isCompletedExceptionally();
    assertThat(node.requests())
        .extracting(request -> request.header("Authorization"))
        .containsExactly("Bearer old", "Bearer new");
  }

  @Test
  void feedReconnectsWithTheCurrentToken() {
    node.script(request ->
        ScriptedResponse.of(200)
            .with("Content-Type", "application/x-ndjson")
            .body("{\"cursor\":\"c\"}\n"));
    Iterator<String> tokens = List.of("old", "new").iterator();

    try (Changes changes = open(builder().tokenSupplier(tokens::next)).changes("b")) {
      changes.next();
      changes.next();
    }

    assertThat(node.requests())
        .extracting(request -> request.header("Authorization"))
        .containsExactly("Bearer old", "Bearer new");
  }

  @Test
  void headersApplyToAllStepsOfTheViewsCallsOnly() {
    AittaClient client = open(builder());

    client.withHeaders(Map.of("X-Request-Id", "7")).update(KEY, values -> VALUE);
    client.get(KEY);

    assertThat(node.requests())
        .extracting(request -> request.header("X-Request-Id"))
        .containsExactly("7", "7", null);
  }

  @Test
  void headersCannotCorruptARequest() {
    AittaClient client = open(builder());
    for (Map<String, String> headers :
        List.of(Map.of("Content-Length", "1"), Map.of("a b", "c"), Map.of("A", "secret\r\nB: c"))) {
      assertThatThrownBy(() -> client.withHeaders(headers).get(KEY))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageNotContaining("secret");
    }
    assertThat(node.requests()).isEmpty();
  }

  @Test
  void listenerFeedsMicrometer() {
    MeterRegistry registry = new SimpleMeterRegistry();
    node.script(request -> node.requests().size() == 1 ? OVERLOADED : serve(request));
    AittaClient client = open(builder().listener(new Examples.Metrics(registry)));

    client.put(KEY, VALUE);
    client.buckets().keys("b").toList();

    assertThat(registry.get("aitta.calls").tag("failed", "false").timers())
        .extracting(timer -> timer.getId().getTag("operation"))
        .containsExactlyInAnyOrder("put", "keys");
    assertThat(
            registry
                .get("aitta.attempts")
                .tags("node", node.address(), "status", "429")
                .timer()
                .count())
        .isOne();
  }

  @Test
  void debugLogShowsRetriesButNoTokenOrValue() {
    var log = new ListAppender<ILoggingEvent>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    List<Logger> loggers =
        Stream.of("aitta.client", "org.apache.hc")
            .map(name -> (Logger) LoggerFactory.getLogger(name))
            .toList();
    loggers.forEach(logger -> {
      logger.setLevel(Level.DEBUG);
      logger.setAdditive(false);
      logger.addAppender(log);
    });
    node.script(request -> node.requests().size() == 1 ? OVERLOADED : serve(request));
    try {
      open(builder().token("secret")).put(KEY, Value.text("secret"));
    } finally {
      loggers.forEach(logger -> {
        logger.setLevel(null);
        logger.setAdditive(true);
        logger.detachAppender(log);
      });
    }
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anyMatch(line -> line.startsWith("Attempt 1 of a PUT failed"))
        .noneMatch(line -> line.contains("secret"));
  }

  @Test
  void requestsUseTheProxyOfTheJvm() {
    ProxySelector usual = ProxySelector.getDefault();
    ProxySelector.setDefault(
        ProxySelector.of(new InetSocketAddress("127.0.0.1", URI.create(other.url()).getPort())));
    try {
      open(builder()).get(KEY);
    } finally {
      ProxySelector.setDefault(usual);
    }
    assertThat(other.lines()).containsExactly("GET " + node.url() + "/v1/buckets/b/keys/k");
  }

  private static HttpsServer startHttpsNode(TestAuthority authority) throws IOException {
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 8);
    server.setHttpsConfigurator(new HttpsConfigurator(authority.client(authority.issue("node"))));
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Aitta-Context", "c");
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    return server;
  }

  @Test
  void sslContextIsUsedAndHostNamesAreVerified(@TempDir Path folder) throws IOException {
    TestAuthority authority = new TestAuthority(folder, "farm");
    HttpsServer server = startHttpsNode(authority);
    Function<String, AittaClient> at =
        host ->
            builder()
                .sslContext(authority.client(null))
                .node("https://" + host + ":" + server.getAddress().getPort())
                .build();
    // The second address also leads to this machine, but is not in the certificate.
    try (AittaClient right = at.apply("localhost");
        AittaClient wrong = at.apply("2130706433")) {
      assertThat(right.delete(KEY).context()).isEqualTo("c");
      assertThatThrownBy(() -> wrong.delete(KEY)).hasCauseInstanceOf(SSLException.class);
    } finally {
      server.stop(0);
    }
  }

  /** A trust manager runs on the I/O thread, which an {@link Error} terminates. */
  @Test
  void clientRecoversFromAnErrorOnItsIoThread(@TempDir Path folder)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new FailingOnce()}, null);
    HttpsServer server = startHttpsNode(new TestAuthority(folder, "farm"));
    String url = "https://localhost:" + server.getAddress().getPort();
    try (AittaClient client = builder().sslContext(context).node(url).build()) {
      await().ignoreExceptions().until(() -> client.delete(KEY).context().equals("c"));
    } finally {
      server.stop(0);
    }
  }

  private static final class FailingOnce implements X509TrustManager {
    private final AtomicBoolean isFirst = new AtomicBoolean(true);

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {
      if (isFirst.getAndSet(false)) {
        throw new NoClassDefFoundError("a bug in the trust manager");
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
