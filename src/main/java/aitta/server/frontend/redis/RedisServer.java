package aitta.server.frontend.redis;

import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.connection.ConnectionServer;
import aitta.server.frontend.connection.SetupQueue;
import aitta.server.frontend.connection.SocketTransport;
import aitta.server.frontend.connection.StreamTransport;
import aitta.server.frontend.connection.Transport;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.store.Store;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Protection;
import aitta.server.support.security.TokenTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.TLS;

/** The server for one Redis port. It accepts connections and shuts down gracefully. */
public final class RedisServer {
  private static final Duration POLL = Duration.ofMillis(20);

  /** How long shutdown waits for the last replies to be written to their sockets. */
  private static final Duration FLUSH = Duration.ofMillis(100);

  private static final Duration SAMPLED = Duration.ofMillis(500);

  private final ActorSystem system;
  private final ConnectionServer server;
  private final OpenCommands open;
  private final RedisTraffic traffic;
  private final Cancellable sampling;

  private RedisServer(
      ActorSystem system,
      ConnectionServer server,
      OpenCommands open,
      RedisTraffic traffic,
      Cancellable sampling) {
    this.system = system;
    this.server = server;
    this.open = open;
    this.traffic = traffic;
    this.sampling = sampling;
  }

  /**
   * Binds the port and starts serving. A node may bind before it is ready; until then, data
   * commands fail with {@code LOADING}.
   *
   * @param admission the queue that all client ports of the node share
   * @param nodes the topology shown to Redis Cluster clients; null for the non-cluster port
   * @param traffic the connections and counters shared by all Redis ports of the node
   * @throws IOException if the address cannot be bound
   */
  public static RedisServer bind(
      ClassicActorSystemProvider provider,
      InetSocketAddress address,
      Settings settings,
      Store store,
      AdmissionQueue admission,
      Supplier<Channels> channels,
      Protection protection,
      Supplier<ClusterNodes> nodes,
      Sentinel sentinel,
      RedisTraffic traffic)
      throws IOException {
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
    OpenCommands open = new OpenCommands();
    RedisConnection.Port port =
        new RedisConnection.Port(
            runner, open, traffic, protection, settings.request().timeFactor());
    SetupQueue setups = new SetupQueue(system.dispatcher(), admission);
    ConnectionServer server =
        ConnectionServer.bind(
            address,
            new ConnectionServer.Limits(
                settings.memory().maxConnections(),
                settings.http().idleTimeout(),
                settings.http().idleTimeout(),
                settings.request().timeFactor(),
                admission),
            client -> {
              // Redis connection pools expect idle connections to stay open.
              client.disableTimeouts();
              if (protection.tls() != null) {
                client.expectTls();
              }
              // CLIENT LIST also shows a client that has sent nothing yet.
              setups.addEagerly(client, () -> serve(system, port, client));
            });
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
            traffic.sessions().forEach(Session::recheckPermissions);
          }
        };
    Cancellable sampling =
        system.scheduler().scheduleWithFixedDelay(SAMPLED, SAMPLED, sample, system.dispatcher());
    RedisServer bound = new RedisServer(system, server, open, traffic, sampling);
    system.registerOnTermination(bound::close);
    return bound;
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

  /** Starts the protocol on a connection. Only TLS needs a Pekko stream. */
  static void serve(ActorSystem system, RedisConnection.Port port, ClientConnection client) {
    Function<Transport, Transport.Protocol> protocol =
        transport -> new RedisConnection(port, client, transport);
    if (port.protection().tls() == null) {
      SocketTransport.serve(client, system.dispatcher(), protocol);
      return;
    }
    Flow<SslTlsInbound, SslTlsOutbound, NotUsed> inside =
        Flow.of(SslTlsInbound.class)
            .collectType(SessionBytes.class)
            .map(SessionBytes::bytes)
            .via(StreamTransport.flow(protocol))
            .map(SendBytes::new);
    TLS.create(port.protection().tls()::get, TLSClosing.eagerClose())
        .reversed()
        .join(inside)
        .join(client.bytes())
        .run(system);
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
    long deadlineNanos = System.nanoTime() + within.toNanos();
    open.close();
    traffic.sessions().forEach(session -> session.blockingState().end(BlockingState.Reason.STOP));
    sampling.cancel();
    try {
      server.unbind();
    } catch (IOException e) {
      return CompletableFuture.failedStage(e);
    }
    return answered(deadlineNanos)
        .thenCompose(done -> after(FLUSH))
        .thenApply(
            done -> {
              server.close();
              return done;
            });
  }

  /** Closes the port and all connections, without a grace period. Idempotent. */
  public void close() {
    open.close();
    server.close();
  }

  private CompletionStage<Done> answered(long deadlineNanos) {
    return open.running() == 0 || System.nanoTime() - deadlineNanos >= 0
        ? after(Duration.ZERO)
        : after(POLL).thenCompose(done -> answered(deadlineNanos));
  }

  private CompletionStage<Done> after(Duration time) {
    return Patterns.after(
        time, system, () -> CompletableFuture.completedFuture(Done.getInstance()));
  }
}
