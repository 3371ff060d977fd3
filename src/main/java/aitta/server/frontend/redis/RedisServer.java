package aitta.server.frontend.redis;

import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.connection.ClientPort;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.store.Store;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Protection;
import aitta.server.support.security.TokenTable;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/** The server for one Redis port. It accepts connections and shuts down gracefully. */
public final class RedisServer {
  private static final Duration SAMPLED = Duration.ofMillis(500);

  /** TLS buffers several elements, so large replies reach it in pieces of this many bytes. */
  private static final int TLS_PIECE = 16 << 10;

  private final ClientPort server;
  private final RedisConnection.Port port;
  private final Cancellable sampling;

  private RedisServer(ClientPort server, RedisConnection.Port port, Cancellable sampling) {
    this.server = server;
    this.port = port;
    this.sampling = sampling;
  }

  /**
   * Binds the port and starts serving. A node may bind before it is ready; until then, data
   * commands fail with {@code LOADING}.
   *
   * @param admission the queue that all client ports of the node share
   * @param nodes the topology shown to Redis Cluster clients; null for the non-cluster port
   * @param traffic the connections and counters shared by all Redis ports of the node
   * @return the running server; the stage fails if the address cannot be bound
   */
  public static CompletionStage<RedisServer> bind(
      ClassicActorSystemProvider provider,
      InetSocketAddress address,
      Settings settings,
      Store store,
      AdmissionQueue admission,
      Supplier<Channels> channels,
      Protection protection,
      @Nullable Supplier<ClusterNodes> nodes,
      Sentinel sentinel,
      RedisTraffic traffic) {
    ActorSystem system = provider.classicSystem();

    Duration timeout = settings.request().timeout();
    CommandRunner runner =
        new CommandRunner(
            CommandTable.all(),
            store,
            channels,
            admission,
            timeout,
            settings.limits().maxValueBytes(),
            nodes,
            sentinel,
            system.dispatcher());
    RedisConnection.Port port =
        new RedisConnection.Port(
            runner, new AtomicBoolean(), traffic, protection, settings.request().timeFactor());
    // Redis connection pools expect idle connections to stay open.
    ClientPort.Limits limits =
        new ClientPort.Limits(
            settings.memory().maxConnections(),
            ClientPort.Limits.NEVER,
            ClientPort.Limits.NEVER,
            port.timeFactor(),
            System::nanoTime,
            admission::unseenNanos);
    Supplier<TokenTable> tokens = protection.tokens();
    AtomicReference<TokenTable> known = new AtomicReference<>();
    Runnable sample =
        () -> {
          traffic.sample();
          if (store.notReadyBecause() == null) {
            sentinel.refresh();
            dismissClientsIfDeposed(sentinel, traffic);
          }
          if (tokens != null && known.getAndSet(tokens.get()) != known.get()) {
            // The tokens have changed, so a subscriber may have lost its permission.
            traffic.sessions().forEach(Session::wake);
          }
        };
    return ClientPort.bind(system, address, limits, client -> protocol(port, client))
        .thenApply(
            bound ->
                new RedisServer(
                    bound,
                    port,
                    system
                        .scheduler()
                        .scheduleWithFixedDelay(SAMPLED, SAMPLED, sample, system.dispatcher())));
  }

  /**
   * Makes the Sentinel clients of a deposed master look for the new one. They look like the other
   * clients of the port. A connection that is opened later stays open, for diagnosis, until a
   * command fails or it subscribes.
   */
  private static void dismissClientsIfDeposed(Sentinel sentinel, RedisTraffic traffic) {
    long deposedNanos = sentinel.deposedNanos();
    if (!sentinel.isDeposed()) {
      return;
    }
    for (Session session : traffic.sessions()) {
      if (!session.isClusterPort()
          && (session.wasOpenedBefore(deposedNanos) || !session.subscriptions().isEmpty())) {
        session.dismiss();
      }
    }
  }

  private static Flow<ByteString, ByteString, NotUsed> protocol(
      RedisConnection.Port port, ClientConnection client) {
    Flow<ByteString, ByteString, NotUsed> commands = RedisConnection.flow(port, client);
    if (port.protection().tls() == null) {
      return commands;
    }
    return Flow.of(SslTlsInbound.class)
        .collectType(SessionBytes.class)
        .map(SessionBytes::bytes)
        .via(commands)
        .<ByteString>mapConcat(bytes -> () -> CollectionConverters.asJava(bytes.grouped(TLS_PIECE)))
        .<SslTlsOutbound>map(SendBytes::new)
        .join(TLS.create(port.protection().tls()::get, TLSClosing.eagerClose()));
  }

  /** Returns the address and port that the server listens on. */
  public InetSocketAddress address() {
    return server.address();
  }

  /**
   * Stops accepting connections and commands, waits for the commands in flight, and then closes all
   * connections.
   *
   * @param within the grace period, after which connections close even if commands are in flight
   */
  public CompletionStage<Done> stop(Duration within) {
    port.isStopping().set(true);
    sampling.cancel();
    for (Session session : port.traffic().sessions()) {
      session.blockingState().end(BlockingState.Reason.STOP);
      session.wake();
    }
    CompletableFuture<Done> drained = new CompletableFuture<>();
    server.unbind().thenAccept(drained::complete);
    return drained
        .completeOnTimeout(Done.getInstance(), within.toNanos(), TimeUnit.NANOSECONDS)
        .thenCompose(done -> server.close());
  }

  /** Closes the port and all connections, without a grace period. Idempotent. */
  public void close() {
    stop(Duration.ZERO);
  }
}
