package aitta.server.frontend.http;

import aitta.core.version.ContextTokens;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.http.request.RequestKind;
import aitta.server.frontend.http.request.Telemetry;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.settings.ServerNames;
import aitta.server.store.Store;
import aitta.server.support.memory.Accounts;
import aitta.server.support.security.Protection;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs a real {@link HttpServer} on a {@link FakeStore}. The store is reset
 * before each test. If the extension is in a static field, one server serves the whole test class.
 * If it is in an instance field, call {@link #forOneTest} so that the server stops after each test.
 */
public final class TestHttpServer
    implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  /** A {@link Telemetry} that records nothing. */
  static final Telemetry NO_TELEMETRY =
      new Telemetry() {
        @Override
        public void answered(RequestKind kind, int status, long nanos) {}

        @Override
        public CompletionStage<String> text() {
          return CompletableFuture.completedFuture("");
        }

        @Override
        public Duration slowRequest() {
          return Duration.ofDays(1);
        }
      };

  public static final int MAX_VALUE = 100_000;
  private static final long BODY_BYTES = 40_000_000;

  /**
   * The actor system, which all tests share because it takes a second to start. Its daemon threads
   * do not keep the JVM alive.
   */
  public static final ActorSystem SYSTEM =
      ActorSystem.create(
          "edge",
          ConfigFactory.parseString(
                  "pekko { daemonic = on, loglevel = ERROR, actor.default-dispatcher"
                      + ".fork-join-executor { parallelism-min = 2, parallelism-max = 2 } }")
              .withFallback(ConfigFactory.load()));

  public final FakeStore backend = new FakeStore();

  /** The names of the {@link Store} methods that the server has called, in order. */
  final Queue<String> storeCalls = new ConcurrentLinkedQueue<>();

  final Accounts accounts;
  final AdmissionQueue admission;
  public final HttpServer server;
  private boolean forOneTest;

  private TestHttpServer(
      HttpServerSettings settings, Telemetry telemetry, Protection protection, long bytes) {
    accounts = Accounts.of(new Accounts.Shares(bytes + bytes / 2, bytes, 1, 1, 1, 1, 1));
    admission =
        new AdmissionQueue(
            SYSTEM.dispatcher(),
            System::nanoTime,
            settings.defaultTimeout().toNanos() / 2,
            settings.maxRequests());
    server =
        HttpServer.bind(
                SYSTEM,
                settings,
                watched(backend, storeCalls),
                accounts,
                admission,
                telemetry,
                protection)
            .toCompletableFuture()
            .join();
  }

  private static Store watched(Store backend, Queue<String> asked) {
    return (Store)
        Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (proxy, method, arguments) -> {
              asked.add(method.getName());
              try {
                return method.invoke(backend, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  public static TestHttpServer start() {
    return start(settings(64, Duration.ofSeconds(30)));
  }

  public static TestHttpServer start(HttpServerSettings settings) {
    return start(settings, NO_TELEMETRY);
  }

  public static TestHttpServer start(HttpServerSettings settings, Telemetry telemetry) {
    return new TestHttpServer(settings, telemetry, Protection.NONE, BODY_BYTES);
  }

  static TestHttpServer start(Protection protection) {
    return start(settings(64, Duration.ofSeconds(30)), protection);
  }

  static TestHttpServer start(HttpServerSettings settings, Protection protection) {
    return new TestHttpServer(settings, NO_TELEMETRY, protection, BODY_BYTES);
  }

  /** Starts a server as if {@code aitta.http.max-bytes-in-flight} were set to {@code bytes}. */
  public static TestHttpServer withMemory(HttpServerSettings settings, long bytes) {
    return new TestHttpServer(settings, NO_TELEMETRY, Protection.NONE, bytes);
  }

  TestHttpServer forOneTest() {
    forOneTest = true;
    return this;
  }

  public static HttpServerSettings settings(int maxRequests, Duration bodyStall) {
    return settings(0, MAX_VALUE, maxRequests, bodyStall);
  }

  /** Returns the default test settings with the given connection limit. */
  static HttpServerSettings withConnections(int max) {
    return settings(0, MAX_VALUE, 9, Duration.ofSeconds(1), Duration.ofSeconds(30), max, Set.of());
  }

  static HttpServerSettings withoutLimitOnHeads() {
    return settings(0, MAX_VALUE, 9, Duration.ofHours(1), Duration.ofSeconds(30), 9, Set.of());
  }

  static HttpServerSettings withAllowedOrigins(String... origins) {
    Duration timeout = Duration.ofSeconds(30);
    return settings(0, MAX_VALUE, 64, timeout, timeout, 4096, Set.of(origins));
  }

  /**
   * Returns settings with the default connection limit and the default timeout for request headers.
   */
  static HttpServerSettings settings(
      int port, int maxValueBytes, int maxRequests, Duration bodyStall) {
    return settings(
        port, maxValueBytes, maxRequests, Duration.ofSeconds(1), bodyStall, 4096, Set.of());
  }

  private static HttpServerSettings settings(
      int port,
      int maxValueBytes,
      int maxRequests,
      Duration head,
      Duration bodyStall,
      int maxConnections,
      Set<String> allowedOrigins) {
    return new HttpServerSettings(
        "127.0.0.1",
        port,
        () -> 3,
        maxValueBytes,
        Duration.ofSeconds(2),
        maxRequests,
        head,
        bodyStall,
        1024,
        maxConnections,
        Duration.ofSeconds(90),
        8192,
        ContextTokens.DEFAULT_MAX_CHARACTERS,
        Duration.ofSeconds(30),
        new ServerNames(Set.of("edge", "aitta-0.aitta.svc.local"), Set.of("aitta.example")),
        allowedOrigins);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    backend.reset();
    storeCalls.clear();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (forOneTest) {
      stop();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    stop();
  }

  private void stop() {
    server
        .stop(Duration.ofMillis(500))
        .toCompletableFuture()
        .orTimeout(10, TimeUnit.SECONDS)
        .join();
  }

  public RawConnection connect() throws IOException {
    return new RawConnection(server.address());
  }

  /** Sends one request on a new connection. */
  public RawConnection.Response send(String head, String... headers) throws IOException {
    return sendWithBody(head, "", headers);
  }

  public RawConnection.Response sendWithBody(String head, String body, String... headers)
      throws IOException {
    try (RawConnection connection = connect()) {
      connection.send(request(head, body, headers));
      return head.startsWith("HEAD") ? connection.readHead() : connection.read();
    }
  }

  /** Builds the raw text of an HTTP/1.1 request, with one character per byte. */
  public static String request(String head, String body, String... headers) {
    StringBuilder text = new StringBuilder(head).append(" HTTP/1.1\r\nHost: edge\r\n");
    for (String header : headers) {
      text.append(header).append("\r\n");
    }
    if (!body.isEmpty()) {
      text.append("Content-Length: ").append(body.length()).append("\r\n");
    }
    return text.append("\r\n").append(body).toString();
  }
}
