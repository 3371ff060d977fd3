package aitta.server.frontend.redis;

import aitta.core.model.NodeId;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.http.FakeStore;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.frontend.redis.channel.ConnectedChannels;
import aitta.server.frontend.redis.channel.PubSubTopic;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.support.config.Settings;
import aitta.server.support.memory.Accounts;
import aitta.server.support.metrics.FailureCause;
import aitta.server.support.metrics.TokenUsage;
import aitta.server.support.security.Protection;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs a Redis server on a {@link CommandStore}, which is cleared before
 * each test.
 */
public final class RunningRedis implements BeforeEachCallback, AfterAllCallback {
  final FakeStore backend = new FakeStore();
  final CommandStore store = new CommandStore();
  final ConnectedChannels channels = new ConnectedChannels(1);
  volatile Sentinel.View sentinelView = new Sentinel.View(new NodeId("n0"), List.of(), 1, 1);
  final Sentinel sentinel =
      new Sentinel("mymaster", () -> sentinelView, channels.of(0)::announceMaster);
  final RedisPorts server;
  private final int port;
  final RedisTraffic traffic;
  final AdmissionQueue admission;
  final AtomicInteger droppedWrites = new AtomicInteger();
  final AtomicInteger failures = new AtomicInteger();

  /** The time since the start of a simulated pause, from which the server has just resumed. */
  volatile Duration unseen = Duration.ZERO;

  volatile boolean isSaturated;

  public RunningRedis(Protection protection) {
    this(protection, null);
  }

  /**
   * Starts a server with the limits of {@link TestLimits}.
   *
   * @param nodes the topology shown to Redis Cluster clients; null to serve non-cluster clients
   */
  RunningRedis(Protection protection, Supplier<ClusterNodes> nodes) {
    this(protection, nodes, settings(""), System::nanoTime);
  }

  /** Starts a server with additional settings, given in the syntax of the configuration file. */
  static RunningRedis with(String config) {
    return with(Protection.NONE, config);
  }

  static RunningRedis with(Protection protection, String config) {
    return new RunningRedis(protection, null, settings(config), System::nanoTime);
  }

  /**
   * Starts a server that retries a refused command for at most a second. The clock of its admission
   * queue is stopped, so every command gets its first attempt.
   */
  static RunningRedis withBriefRetries() {
    Settings brief = settings("aitta.request { timeout = 1s, fallback-after = 500ms }");
    return new RunningRedis(Protection.NONE, null, brief, () -> 0);
  }

  /** Starts a server that runs one command at a time, and queues the others by the given clock. */
  static RunningRedis withOneSlot(LongSupplier nanos) {
    return new RunningRedis(
        Protection.NONE, null, settings("aitta.http.max-requests-in-flight = 1"), nanos);
  }

  private static Settings settings(String config) {
    try {
      Path file = Files.createTempFile("aitta", ".conf");
      Files.writeString(file, TestLimits.NODE_CONFIG + config);
      Settings settings = Settings.load(Optional.of(file), Map.of());
      Files.delete(file);
      return settings;
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private RunningRedis(
      Protection protection,
      Supplier<ClusterNodes> nodes,
      Settings settings,
      LongSupplier admissionNanos) {

    channels.events =
        bucket -> backend.administration.settings.getOrDefault(RuntimeSetting.KEY_EVENTS.key(), "");
    traffic =
        new RedisTraffic(
            settings.memory(),
            Accounts.of(settings.memory().shares()),
            new RedisTraffic.Meter() {
              @Override
              public void ended(CommandFamily family, RedisTraffic.Result result, long nanos) {}

              @Override
              public void droppedWrite() {
                droppedWrites.incrementAndGet();
              }

              @Override
              public TokenUsage tokenUsage() {
                return TokenUsage.NONE;
              }

              @Override
              public void failed(FailureCause cause) {
                failures.incrementAndGet();
              }
            });
    admission =
        new AdmissionQueue(
            new AdmissionQueue.Setup(
                TestHttpServer.SYSTEM.dispatcher(),
                admissionNanos,
                () -> unseen.toNanos(),
                () -> isSaturated,
                (tenant, cause) -> {},
                settings.http().maxRequestsInFlight()));
    server = new RedisPorts(traffic);
    CommandRunner runner =
        new CommandRunner(
            CommandTable.all(),
            settings,
            backend,
            () -> channels.of(0),
            admission,
            protection,
            traffic,
            nodes,
            sentinel,
            TestHttpServer.SYSTEM.dispatcher());
    port =
        server
            .open(TestHttpServer.SYSTEM, new InetSocketAddress("127.0.0.1", 0), runner)
            .join()
            .getPort();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    // The server may not have noticed yet that the clients of the previous test have left.
    Awaitility.await().pollDelay(Duration.ZERO).until(this::hasNoClients);
    reset();
  }

  private boolean hasNoClients() {
    return traffic.sessions().isEmpty()
        && server.connections().used() == 0 // The port learns of a close after the session.
        && Stream.of(PubSubTopic.Kind.values()).allMatch(kind -> channels.of(0).count(kind) == 0);
  }

  /** Makes the scripts of the current test time out after a fixed amount of work. */
  public void limitScripts() {
    store.limitScripts();
  }

  void reset() {
    backend.reset();
    store.clear();
    droppedWrites.set(0);
    failures.set(0);
    unseen = Duration.ZERO;
    isSaturated = false;
    store.noticeListener = notices -> channels.of(0).tell(notices, () -> {});
    backend.listScript = request -> CompletableFuture.completedFuture(store.list(request));
    backend.script = store::submit;
    backend.releases = store::release;
  }

  @Override
  public void afterAll(ExtensionContext context) {
    stop(Duration.ZERO);
    channels.close();
  }

  void stop(Duration within) {
    server
        .stop(within)
        .toCompletableFuture()
        .orTimeout(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  public int port() {
    return port;
  }

  public RespClient connect() {
    return new RespClient("127.0.0.1", port());
  }
}
