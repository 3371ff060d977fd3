package aitta.server.frontend.redis;

import aitta.core.model.NodeId;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.http.FakeStore;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.frontend.redis.channel.ConnectedChannels;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.support.config.Settings;
import aitta.server.support.memory.Accounts;
import aitta.server.support.security.Protection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
  final RedisServer server;
  final RedisTraffic traffic;

  public RunningRedis(Protection protection) {
    this(protection, null);
  }

  /**
   * Starts a server with the default settings.
   *
   * @param nodes the topology shown to Redis Cluster clients; null to serve non-cluster clients
   */
  RunningRedis(Protection protection, Supplier<ClusterNodes> nodes) {
    this(protection, nodes, Settings.load(Optional.empty(), Map.of()));
  }

  RunningRedis(Protection protection, Supplier<ClusterNodes> nodes, Settings settings) {

    channels.events =
        bucket -> backend.administration.settings.getOrDefault(RuntimeSetting.KEY_EVENTS.key(), "");
    traffic =
        new RedisTraffic(
            settings.memory(),
            Accounts.of(settings.memory().shares()),
            (family, result, nanos) -> {});
    try {
      server =
          RedisServer.bind(
              TestHttpServer.SYSTEM,
              new InetSocketAddress("127.0.0.1", 0),
              settings,
              backend,
              new AdmissionQueue(
                  TestHttpServer.SYSTEM.dispatcher(),
                  System::nanoTime,
                  settings.request().timeout().toNanos() / 2,
                  settings.http().maxRequestsInFlight()),
              () -> channels.of(0),
              protection,
              nodes,
              sentinel,
              traffic);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    backend.reset();
    store.clear();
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
    server.stop(within).toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
  }

  public int port() {
    return server.address().getPort();
  }

  public RespClient connect() {
    return new RespClient("127.0.0.1", port());
  }
}
