package aitta.server.frontend.http;

import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ConnectionServer;
import aitta.server.frontend.http.bucket.OpenFeeds;
import aitta.server.frontend.http.limit.InFlightRequests;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.object.BatchHandlers;
import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.Telemetry;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.store.Store;
import aitta.server.support.internals.RawContentTypes;
import aitta.server.support.security.Protection;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.settings.ParserSettings;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.javadsl.TLSPlacebo;
import org.apache.pekko.util.ByteString;

/** The node's HTTP server: binds it, and stops it in order. */
public final class HttpServer {
  /**
   * Characters above the limit that the parser lets through, so that our own answer can name the
   * limit.
   */
  private static final int ROOM_TO_REFUSE = 1024;

  /** Time past a request's own timeout after which an answer is not waited for any more. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** Interval for looking whether tokens were withdrawn. */
  private static final Duration LOOK = Duration.ofMillis(500);

  private static final Duration POLL = Duration.ofMillis(20);

  /** Time for the last bytes of the last answers to reach their connections. */
  private static final Duration FLUSH = Duration.ofMillis(100);

  private final ActorSystem system;
  private final RequestHandler handler;
  private final InFlightRequests inFlight;
  private final ConnectionServer server;
  private final AtomicReference<CompletableFuture<Done>> stopped = new AtomicReference<>();

  private HttpServer(
      ActorSystem system,
      RequestHandler handler,
      InFlightRequests inFlight,
      ConnectionServer server) {
    this.system = system;
    this.handler = handler;
    this.inFlight = inFlight;
    this.server = server;
  }

  /**
   * Starts to serve. A node may bind before it is ready: it then answers 503.
   *
   * @return fails where the address can't be listened on
   */
  public static CompletionStage<HttpServer> bind(
      ClassicActorSystemProvider provider,
      HttpServerSettings settings,
      Store store,
      Telemetry telemetry,
      Protection protection) {
    ActorSystem system = provider.classicSystem();
    Materializer materializer = SystemMaterializer.get(system).materializer();
    InFlightRequests inFlight =
        new InFlightRequests(settings.maxRequests(), settings.maxBodyBytes());
    StoreCall storeCall = new StoreCall(inFlight, GRACE);
    BodyReader bodies = BodyReader.of(materializer, inFlight, settings);
    AccessGuard guard = new AccessGuard(protection, settings.names());
    OpenFeeds feeds = new OpenFeeds(guard);
    system.scheduler().scheduleWithFixedDelay(LOOK, LOOK, feeds::look, system.dispatcher());
    Route routes =
        new ApiRoutes(store, settings, guard, bodies, storeCall, feeds, telemetry).route();
    AdmissionQueue admission =
        new AdmissionQueue(
            system.dispatcher(), System::nanoTime, settings.defaultTimeout().toNanos() / 2);
    RequestHandler handler =
        new RequestHandler(
            routes.handler(system),
            guard,
            bodies,
            new LargeResponses(inFlight),
            telemetry,
            admission,
            settings);
    BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> layers =
        Http.get(system).serverLayer(serverSettings(system, settings)).atop(encryption(protection));
    ConnectionServer.Handler serve =
        (client, bytes) ->
            Flow.of(HttpRequest.class)
                .mapAsync(1, request -> handler.answer(request, client))
                .join(layers.join(bytes))
                .run(materializer);
    try {
      ConnectionServer server =
          ConnectionServer.bind(
              new InetSocketAddress(settings.host(), settings.port()),
              new ConnectionServer.Limits(
                  settings.maxConnections(), settings.headTimeout(), settings.idleTimeout()),
              (client, bytes) -> {
                Runnable layer =
                    () -> system.dispatcher().execute(() -> serve.accept(client, bytes));
                if (protection.tls() == null) {
                  client.queueIn(admission, layer, handler);
                } else { // requests cannot be told apart here
                  layer.run();
                }
              });
      system.registerOnTermination(server::close);
      return CompletableFuture.completedFuture(new HttpServer(system, handler, inFlight, server));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @SuppressWarnings("unchecked") // bytes of a session are one kind of what TLS may hand over
  private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed>
      encryption(Protection protection) {
    return protection.tls() == null
        ? (BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed>)
            (BidiFlow<?, ?, ?, ?, ?>) TLSPlacebo.getInstance()
        : TLS.create(protection.tls()::get, TLSClosing.eagerClose());
  }

  private static ServerSettings serverSettings(ActorSystem system, HttpServerSettings settings) {
    Config config =
        ConfigFactory.parseResources(HttpServer.class.getClassLoader(), "aitta-http.conf")
            .withFallback(system.settings().config())
            .resolve();
    ServerSettings server = ServerSettings.create(config);
    // Pekko gathers a chunk whole; BodySink counts its bytes meanwhile.
    ParserSettings parser =
        server
            .getParserSettings()
            .withMaxChunkSize(BatchHandlers.MAX_BYTES)
            .withMaxUriLength(settings.maxUriLength())
            .withMaxHeaderValueLength(
                Math.max(
                    server.getParserSettings().getMaxHeaderValueLength(),
                    settings.maxContextLength() + ROOM_TO_REFUSE));
    return server.withParserSettings(RawContentTypes.in(parser));
  }

  /** Address and port that the server listens on. */
  public InetSocketAddress address() {
    return server.address();
  }

  /** Number of unanswered requests, including those whose bodies are still arriving. */
  public int open() {
    return handler.open();
  }

  /** Number of requests that the store works on. */
  public int requests() {
    return inFlight.requests();
  }

  /** Bytes of request bodies and large answers in memory. */
  public long bodyBytes() {
    return inFlight.bodyBytes();
  }

  /**
   * Takes no more connections, lets open requests be answered, then ends all connections. Further
   * calls return the stage of the first.
   *
   * @param within after this time connections end even if requests are open
   */
  public CompletionStage<Done> stop(Duration within) {
    CompletableFuture<Done> mine = new CompletableFuture<>();
    if (!stopped.compareAndSet(null, mine)) {
      return stopped.get();
    }
    long deadline = System.nanoTime() + within.toNanos();
    handler.close();
    try {
      server.unbind();
    } catch (IOException e) {
      mine.completeExceptionally(e);
      return mine;
    }
    answered(deadline)
        .thenCompose(done -> flushed())
        .thenRun(
            () -> {
              server.close();
              mine.complete(Done.getInstance());
            });
    return mine;
  }

  private CompletionStage<Done> answered(long deadline) {
    if (handler.open() == 0) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    if (System.nanoTime() - deadline >= 0) {
      handler.giveUp();
    }
    return Patterns.after(POLL, system, () -> answered(deadline));
  }

  private CompletionStage<Done> flushed() {
    return Patterns.after(
        FLUSH, system, () -> CompletableFuture.completedFuture(Done.getInstance()));
  }
}
