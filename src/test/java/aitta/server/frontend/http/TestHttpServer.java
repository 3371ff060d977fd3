package aitta.server.frontend.http;

import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.TestAdmission;
import aitta.server.frontend.http.request.Telemetry;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.settings.ServerNames;
import aitta.server.store.Store;
import aitta.server.support.config.TimeLimits;
import aitta.server.support.config.TrustedProxies;
import aitta.server.support.memory.Accounts;
import aitta.server.support.security.Protection;
import aitta.testing.TestLimits;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorSystem;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs a real {@link HttpServer} on a {@link FakeStore}. The store is reset
 * before each test. If the extension is in a static field, one server serves the whole test class.
 * If it is in an instance field, call {@link #forOneTest} so that the server stops after each test.
 *
 * <p>The clock of the server moves only when the test advances it.
 */
public final class TestHttpServer
    implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {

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
              .withFallback(ConfigFactory.parseResources("pekko.conf").withOnlyPath("pekko.io"))
              .withFallback(ConfigFactory.load()));

  public final FakeStore backend = new FakeStore();

  /** The names of the {@link Store} methods that the server has called, in order. */
  final Queue<String> storeCalls = new ConcurrentLinkedQueue<>();

  final Accounts accounts;
  final AdmissionQueue admission;
  public final HttpServer server;
  private final ManualClock clock;
  private boolean forOneTest;

  /** The time since the start of a simulated pause, from which the server has just resumed. */
  volatile Duration unseen = Duration.ZERO;

  private TestHttpServer(
      HttpServerSettings settings, Telemetry telemetry, Protection protection, long bytes) {
    clock = (ManualClock) settings.nanos();
    accounts = Accounts.of(new Accounts.Shares(bytes + bytes / 2, bytes, 1, 1, 1, 1, 1));
    admission =
        TestAdmission.queue(
            SYSTEM.dispatcher(), clock, () -> unseen.toNanos(), settings.maxRequests());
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
    backend.administration.address = "127.0.0.1:" + server.address().getPort();
  }

  private static Store watched(Store backend, Queue<String> asked) {
    return (Store)
        Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (proxy, method, arguments) -> {
              if (!method.getName().equals("phase")) { // It selects a header of every response.
                asked.add(method.getName());
              }
              try {
                return method.invoke(backend, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  public static TestHttpServer start() {
    return start(options().build());
  }

  public static TestHttpServer start(HttpServerSettings settings) {
    return start(settings, Telemetry.NONE);
  }

  public static TestHttpServer start(HttpServerSettings settings, Telemetry telemetry) {
    return new TestHttpServer(settings, telemetry, Protection.NONE, BODY_BYTES);
  }

  static TestHttpServer start(Protection protection) {
    return start(options().build(), protection);
  }

  static TestHttpServer start(HttpServerSettings settings, Protection protection) {
    return new TestHttpServer(settings, Telemetry.NONE, protection, BODY_BYTES);
  }

  public static TestHttpServer start(
      HttpServerSettings settings, Telemetry telemetry, Protection protection) {
    return new TestHttpServer(settings, telemetry, protection, BODY_BYTES);
  }

  /** Starts a server as if {@code aitta.http.max-bytes-in-flight} were set to {@code bytes}. */
  public static TestHttpServer withMemory(HttpServerSettings settings, long bytes) {
    return new TestHttpServer(settings, Telemetry.NONE, Protection.NONE, bytes);
  }

  TestHttpServer forOneTest() {
    forOneTest = true;
    return this;
  }

  public static Options options() {
    return new Options();
  }

  /** Builds settings whose time limits are out of reach, except for those that a test sets. */
  public static final class Options {
    private static final Duration NEVER = Duration.ofDays(100);

    private int port;
    private int maxValueBytes = MAX_VALUE;
    private int maxRequests = 64;
    private int maxConnections = 4096;
    private Duration defaultTimeout = TestLimits.REQUEST;
    private Duration headTimeout = NEVER;
    private Duration bodyStall = NEVER;
    private TimeLimits timeLimits = TestLimits.NODE;
    private Set<String> allowedOrigins = Set.of();
    private TrustedProxies trustedProxies = TrustedProxies.of(List.of());

    private Options() {}

    public Options trustedProxies(String... networks) {
      trustedProxies = TrustedProxies.of(List.of(networks));
      return this;
    }

    public Options port(int value) {
      port = value;
      return this;
    }

    public Options maxValueBytes(int value) {
      maxValueBytes = value;
      return this;
    }

    public Options maxRequests(int value) {
      maxRequests = value;
      return this;
    }

    public Options maxConnections(int value) {
      maxConnections = value;
      return this;
    }

    public Options defaultTimeout(Duration value) {
      defaultTimeout = value;
      return this;
    }

    public Options headTimeout(Duration value) {
      headTimeout = value;
      return this;
    }

    public Options bodyStall(Duration value) {
      bodyStall = value;
      return this;
    }

    public Options timeLimits(TimeLimits value) {
      timeLimits = value;
      return this;
    }

    public Options allowedOrigins(String... origins) {
      allowedOrigins = Set.of(origins);
      return this;
    }

    public HttpServerSettings build() {
      return new HttpServerSettings(
          "127.0.0.1",
          port,
          () -> 3,
          maxValueBytes,
          defaultTimeout,
          maxRequests,
          headTimeout,
          bodyStall,
          1024,
          maxConnections,
          NEVER.multipliedBy(2),
          8192,
          TestLimits.CONTEXT_CHARACTERS,
          NEVER,
          new ServerNames(Set.of("edge", "aitta-0.aitta.svc.local"), Set.of("aitta.example")),
          allowedOrigins,
          trustedProxies,
          timeLimits,
          new ManualClock());
    }
  }

  private static final class ManualClock implements LongSupplier {
    private final AtomicLong nanos = new AtomicLong(System.nanoTime());

    @Override
    public long getAsLong() {
      return nanos.get();
    }
  }

  long nanos() {
    return clock.getAsLong();
  }

  public void advance(Duration time) {
    clock.nanos.addAndGet(time.toNanos());
  }

  /** Advances the clock in steps of ten seconds until the client has a response, and reads it. */
  public RawConnection.Response advanceUntilResponse(RawConnection client) throws IOException {
    Awaitility.await()
        .until(() -> {
          if (client.hasInput()) {
            return true;
          }
          advance(Duration.ofSeconds(10));
          return false;
        });
    return client.read();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    backend.reset();
    storeCalls.clear();
    unseen = Duration.ZERO;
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
        .orTimeout(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)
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
