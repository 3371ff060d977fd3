package aitta.server.node;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Phases;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientPort;
import aitta.server.frontend.connection.PauseDetector;
import aitta.server.frontend.http.HttpServer;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.settings.ServerNames;
import aitta.server.frontend.metrics.NodeMetrics;
import aitta.server.frontend.redis.RedisPorts;
import aitta.server.store.ClusterStore;
import aitta.server.store.Store;
import aitta.server.store.activity.Activity;
import aitta.server.store.admin.ClusterAdministration;
import aitta.server.support.clock.BootClock;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.config.Settings;
import aitta.server.support.metrics.MetricsHistory;
import aitta.server.support.security.Credentials;
import aitta.server.support.security.Protection;
import aitta.server.support.security.TokensChanged;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;

/** Starts and stops the HTTP and Redis servers, and connects them to the {@link Store}. */
public final class FrontEnds implements Part {
  private static final Duration STOP_TIMEOUT = Duration.ofMillis(3500);

  private final Settings settings;
  private final Supplier<@Nullable DataPlane> dataPlane;
  private final NodeMetrics metrics;
  private final Protection protection;
  private final Credentials credentials;
  private volatile @Nullable HttpServer http;
  private volatile @Nullable RedisPorts redis;
  private volatile @Nullable ClientPort management;

  /**
   * Creates the front ends without starting them.
   *
   * @param dataPlane supplies the current data plane, or null before it has been created
   */
  public FrontEnds(
      Settings settings,
      Supplier<@Nullable DataPlane> dataPlane,
      NodeMetrics metrics,
      Protection protection,
      Credentials credentials) {
    this.settings = settings;
    this.dataPlane = dataPlane;
    this.metrics = metrics;
    this.protection = protection;
    this.credentials = credentials;
  }

  @Override
  public CompletionStage<Done> start(ActorContext<?> guardian, NodeContext node) {
    HttpServerSettings httpSettings =
        new HttpServerSettings(
            settings.cluster().bind(),
            settings.http().port(),
            () -> node.view().get().ring().map(Ring::replicas).orElse(settings.ring().replicas()),
            settings.limits().maxValueBytes(),
            settings.request().timeout(),
            settings.http().maxRequestsInFlight(),
            settings.request().timeLimits().httpHead(),
            settings.http().bodyTimeout(),
            settings.http().minBodyRate(),
            settings.memory().maxConnections(),
            settings.http().idleTimeout(),
            settings.http().maxUriLength(),
            settings.limits().maxContextBytes(),
            settings.http().streamTimeout(),
            new ServerNames(
                // The id may equal the host name, and Set.of rejects duplicates.
                Set.copyOf(List.of(settings.cluster().host(), settings.node().id().value())),
                settings.http().serverNames()),
            settings.http().allowedOrigins(),
            settings.http().trustedProxies(),
            settings.request().timeLimits(),
            System::nanoTime);
    ActorSystem<?> system = guardian.getSystem();
    DataPlane data = dataPlane.get();
    AdmissionQueue admission =
        new AdmissionQueue(
            new AdmissionQueue.Setup(
                system.executionContext(),
                BootClock.OF_THIS_MACHINE,
                PauseDetector.start(system, BootClock.OF_THIS_MACHINE)::unseenNanos,
                data.load()::isSaturated,
                metrics.tokenUsage()::notAdmitted,
                httpSettings.maxRequests()));
    StateWatch states = new StateWatch(node, data, admission);
    Supervision.every(
        system, DispatcherSelector.defaultDispatcher(), StateWatch.INTERVAL, states::update);
    Store store =
        new ClusterStore(
            node,
            data.onceStarted(all -> all.store),
            new ClusterAdministration(
                system,
                node,
                data.onceStarted(all -> all.admin),
                data.reservation(),
                metrics::history,
                states::update),
            data.activity(),
            metrics::ended,
            metrics::failed);
    data.opened()
        .thenAcceptAsync(
            actors -> {
              actors.whenOwnPhaseChanges(states::update);
              states.update();
              warmUp(system, node, actors, store, httpSettings, admission);
            },
            system.executionContext());
    data.opened().thenAccept(actors -> actors.drain.waitFor(this::transfers));
    credentials.whenTokensChange(
        () -> system.eventStream().tell(new EventStream.Publish<>(TokensChanged.INSTANCE)));
    return HttpServer.bind(
            system, httpSettings, store, node.accounts(), admission, metrics, protection)
        .thenCompose(bound -> {
          http = bound;
          return bindManagement(bound);
        })
        .thenCompose(done ->
            RedisPorts.bind(
                system,
                settings,
                node.accounts(),
                store,
                admission,
                data.onceStarted(all -> all.channels),
                protection,
                node.view(),
                () -> leaders(data.actors()),
                metrics))
        .thenApply(bound -> {
          redis = bound;
          metrics.observe(
              () ->
                  new NodeScrapeBuilder(
                      node,
                      Objects.requireNonNull(http),
                      Objects.requireNonNull(redis),
                      admission.statistics(),
                      states.update(),
                      system,
                      data),
              system.dispatchers().lookup(DispatcherSelector.blocking()));
          Supervision.every(system, MetricsHistory.INTERVAL, metrics::remember);
          return Done.getInstance();
        });
  }

  private long transfers(Duration age) {
    HttpServer server = http;
    RedisPorts ports = redis;
    return (server == null ? 0 : server.transfers(age))
        + (ports == null ? 0 : ports.transfers(age));
  }

  private CompletionStage<Void> bindManagement(HttpServer server) {
    int port = settings.http().managementPort();
    return port == 0
        ? CompletableFuture.completedFuture(null)
        : server.bindManagement(port).thenAccept(bound -> management = bound);
  }

  /** The warm-up has its own store, so that it does not appear as the traffic of a client. */
  private void warmUp(
      ActorSystem<?> system,
      NodeContext node,
      DataWiring data,
      Store real,
      HttpServerSettings httpSettings,
      AdmissionQueue admission) {
    Phases phases = data.shared.peers().phases();
    if (phases.own() == Phase.SERVING) {
      return;
    }
    Store store =
        new ClusterStore(
            node,
            () -> data.store,
            real.administration(),
            Activity.of(settings.node().id().value(), settings.log().slowRequest()),
            (request, outcome) -> {},
            cause -> {});
    Stream<String> strong =
        store.configuredBuckets().stream()
            .filter(bucket -> store.properties(bucket).strong())
            .limit(1);
    new WarmUp(
            data.shared.owners(),
            phases,
            Stream.concat(Stream.of("warm-up"), strong).toList(),
            HttpServer.inProcess(
                system.classicSystem(), httpSettings, store, node.accounts(), admission))
        .run(settings.node().warmUpReads(), WarmUp.TIME_LIMIT, system);
  }

  private static List<NodeId> leaders(@Nullable DataWiring data) {
    return data == null ? List.of() : data.leadership().ofAllRanges();
  }

  @Override
  public CompletionStage<Done> stop() {
    HttpServer bound = http;
    if (bound == null) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    return redis == null // The Redis server failed to bind its port.
        ? bound.stop(STOP_TIMEOUT)
        : redis.stop(STOP_TIMEOUT).thenCombine(bound.stop(STOP_TIMEOUT), (one, other) -> other);
  }

  @Override
  public void close() {
    // The next actor system needs the ports even if this one has failed to terminate.
    if (http != null) {
      http.close();
    }
    if (management != null) {
      management.close();
    }
    if (redis != null) {
      redis.stop(Duration.ZERO);
    }
  }
}
