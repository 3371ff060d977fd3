package aitta.server.frontend.http;

import aitta.core.fairness.ShareStatistics;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.connection.ClientPort;
import aitta.server.frontend.http.bucket.OpenFeeds;
import aitta.server.frontend.http.cluster.NodeHandlers;
import aitta.server.frontend.http.limit.BodyMemory;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.Telemetry;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.store.Store;
import aitta.server.support.memory.Accounts;
import aitta.server.support.security.Protection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The node's HTTP server. Assembles the request pipeline, binds the port and shuts down gracefully.
 */
public final class HttpServer {

  private static final Duration POLL = Duration.ofMillis(20);

  // The management port has a quarter of the HTTP port's connections, within these bounds. They use
  // the file descriptors that the node keeps for itself.
  private static final int FEWEST_MANAGEMENT_CONNECTIONS = 64;
  private static final int MOST_MANAGEMENT_CONNECTIONS = 1024;

  /** How often shutdown checks whether the final responses have been written. */
  private static final Duration FLUSH = Duration.ofMillis(100);

  private final ActorSystem system;
  private final RequestHandler handler;
  private final OpenFeeds feeds;
  private final BodyMemory memory;
  private final ClientPort server;
  private final Function<Integer, CompletionStage<ClientPort>> management;
  private final Duration maxFlush;
  private final AtomicReference<CompletableFuture<Done>> stopped = new AtomicReference<>();
  private volatile ShareStatistics managementConnections = new ShareStatistics();

  private HttpServer(
      ActorSystem system,
      Handlers handlers,
      BodyMemory memory,
      ClientPort server,
      Function<Integer, CompletionStage<ClientPort>> management,
      Duration maxFlush) {
    this.system = system;
    this.handler = handlers.api();
    this.feeds = handlers.feeds();
    this.memory = memory;
    this.server = server;
    this.management = management;
    this.maxFlush = maxFlush;
  }

  /**
   * Binds the port and starts serving. A node may bind before it is ready; it responds with 503
   * until then.
   *
   * @param admission the queue that all client ports of the node share
   * @return the running server; the stage fails if the address cannot be bound
   */
  public static CompletionStage<HttpServer> bind(
      ClassicActorSystemProvider provider,
      HttpServerSettings settings,
      Store store,
      Accounts accounts,
      AdmissionQueue admission,
      Telemetry telemetry,
      Protection protection) {
    ActorSystem system = provider.classicSystem();
    BodyMemory memory = new BodyMemory(accounts);
    Handlers handlers = handlers(system, settings, store, memory, admission, telemetry, protection);
    HttpLayers layers = new HttpLayers(system, settings, protection);
    int managementConnections =
        Math.max(
            FEWEST_MANAGEMENT_CONNECTIONS,
            Math.min(MOST_MANAGEMENT_CONNECTIONS, settings.maxConnections() / 4));
    Function<Integer, CompletionStage<ClientPort>> management =
        port ->
            ClientPort.bindForProbes(
                system,
                new InetSocketAddress(settings.host(), port),
                limits(managementConnections, settings, admission),
                layers.around(handlers.management()));
    return ClientPort.bind(
            system,
            new InetSocketAddress(settings.host(), settings.port()),
            limits(settings.maxConnections(), settings, admission),
            layers.around(handlers.api()))
        .thenApply(port ->
            new HttpServer(
                system, handlers, memory, port, management, settings.timeLimits().shutdownFlush()));
  }

  /**
   * Binds a further port for only the health checks and the metrics. It has its own accept queue
   * and connections, so an overload of the other ports does not lock out probes.
   *
   * @return the port, which stays open until the caller closes it; the stage fails if it cannot be
   *     bound
   */
  public CompletionStage<ClientPort> bindManagement(int port) {
    return management
        .apply(port)
        .thenApply(bound -> {
          managementConnections = bound.statistics();
          return bound;
        });
  }

  /**
   * Returns a server without a port, access control or metrics, through which this node sends
   * requests to itself. The function takes the input of one connection, whose last request must
   * close it. Its result is the number of bytes in the responses.
   */
  public static Function<String, CompletionStage<Long>> inProcess(
      ActorSystem system,
      HttpServerSettings settings,
      Store store,
      Accounts accounts,
      AdmissionQueue admission) {
    Handlers handlers =
        handlers(
            system,
            settings,
            store,
            new BodyMemory(accounts),
            admission,
            Telemetry.NONE,
            Protection.NONE);
    ClientPort.Protocol protocol =
        new HttpLayers(system, settings, Protection.NONE).around(handlers.api());
    InetSocketAddress self =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), settings.port());
    return requests -> {
      ClientConnection client = new ClientConnection(self, self, limits(1, settings, admission));
      return Source.single(ByteString.fromString(requests))
          .via(protocol.apply(client))
          .runFold(0L, (total, bytes) -> total + bytes.size(), system)
          .whenComplete((total, failure) -> client.onClosed());
    };
  }

  private static ClientPort.Limits limits(
      int connections, HttpServerSettings settings, AdmissionQueue admission) {
    return new ClientPort.Limits(
        connections,
        settings.headTimeout(),
        settings.idleTimeout(),
        settings.timeLimits(),
        settings.nanos(),
        admission::unseenNanos);
  }

  private record Handlers(RequestHandler api, RequestHandler management, OpenFeeds feeds) {}

  private static Handlers handlers(
      ActorSystem system,
      HttpServerSettings settings,
      Store store,
      BodyMemory memory,
      AdmissionQueue admission,
      Telemetry telemetry,
      Protection protection) {
    Materializer materializer = SystemMaterializer.get(system).materializer();
    StoreCall storeCall = new StoreCall(settings.timeLimits()::storeResponse);
    BodyReader bodies = BodyReader.of(materializer, memory, settings);
    AccessGuard guard = new AccessGuard(protection, settings.names(), settings.allowedOrigins());
    OpenFeeds feeds = new OpenFeeds();
    NodeHandlers node =
        new NodeHandlers(store, telemetry, () -> admission.wouldExpire(settings.defaultTimeout()));
    ApiRoutes routes = new ApiRoutes(store, settings, guard, bodies, storeCall, feeds, node);
    BiFunction<Route, Boolean, RequestHandler> handler =
        (route, isManagement) ->
            new RequestHandler(
                route.handler(system),
                guard,
                bodies,
                telemetry,
                store,
                admission,
                settings,
                isManagement);
    return new Handlers(
        handler.apply(routes.route(), false), handler.apply(routes.managementRoute(), true), feeds);
  }

  /** Returns the address and port on which the server listens. */
  public InetSocketAddress address() {
    return server.address();
  }

  /** See {@link ClientPort#transfers}. */
  public long transfers(Duration age) {
    return server.transfers(age);
  }

  public ShareStatistics connections() {
    return server.statistics();
  }

  /** Returns the use of the management port, whose limit is 0 unless it is bound. */
  public ShareStatistics managementConnections() {
    return managementConnections;
  }

  /**
   * Returns the number of requests without a response yet, including those whose bodies are still
   * arriving.
   */
  public int open() {
    return handler.open();
  }

  /**
   * Returns the number of bytes that request bodies and large responses currently hold in memory.
   */
  public long bodyBytes() {
    return memory.bytes();
  }

  /**
   * Stops accepting connections, waits for pending requests to complete, and then closes all
   * connections. Repeated calls return the same stage.
   *
   * @param within how long to wait; requests that are still pending afterwards receive a 503
   */
  public CompletionStage<Done> stop(Duration within) {
    CompletableFuture<Done> mine = new CompletableFuture<>();
    if (!stopped.compareAndSet(null, mine)) {
      return Objects.requireNonNull(stopped.get());
    }
    long deadline = System.nanoTime() + within.toNanos();
    handler.close();
    server.unbind();
    drained(deadline)
        .thenCompose(done -> flushed(maxFlush))
        .thenCompose(done -> server.close())
        .whenComplete((done, failure) -> mine.complete(Done.getInstance()));
    return mine;
  }

  /** Closes the port and all connections, without a grace period. Idempotent. */
  public void close() {
    server.close();
  }

  private CompletionStage<Done> drained(long deadline) {
    feeds.endEventStreams(); // This is repeated, because a pending request may open a feed.
    if (handler.open() == 0) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    if (System.nanoTime() - deadline >= 0) {
      handler.giveUp();
    }
    return Patterns.after(POLL, system, () -> drained(deadline));
  }

  /** Waits once for {@link #FLUSH}, and up to {@code left} while a response is unsent. */
  private CompletionStage<Done> flushed(Duration left) {
    return Patterns.after(
        FLUSH,
        system,
        () ->
            left.compareTo(FLUSH) > 0 && handler.isSendingLastResponses()
                ? flushed(left.minus(FLUSH))
                : CompletableFuture.completedFuture(Done.getInstance()));
  }
}
