package aitta.server.frontend.connection;

import aitta.core.fairness.ShareStatistics;
import aitta.server.frontend.connection.OpenConnections.WhenFull;
import aitta.server.support.config.TimeLimits;
import aitta.server.support.security.Principal;
import aitta.server.support.security.TokensChanged;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.io.Inet;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * A port for HTTP or Redis clients. It runs one stream for each connection, limits the number of
 * connections, and periodically checks their time limits and authorizations. It also checks the
 * authorizations as soon as the tokens change. This class is thread-safe.
 *
 * <p>The port uses Pekko I/O directly, because {@code Tcp.bind} of Pekko Streams accepts one
 * connection at a time. On a busy node, clients would then wait in the operating system's queue,
 * where admission control cannot see them.
 */
public final class ClientPort {
  /**
   * The length of the operating system's queue of connections that are waiting to be accepted. In a
   * longer queue, clients give up before their turn, and a node then sets up only dead connections.
   * In a shorter one, a burst of clients needs many retries.
   */
  static final int BACKLOG = 128;

  /**
   * The same for a port for probes; it is the most that Linux allows by default. A client that
   * finds the queue full tries again only after 1 s, when a probe has already failed.
   */
  private static final int PROBE_BACKLOG = 4096;

  /**
   * The most connections that are set up at once, so that requests get the dispatcher in between.
   */
  private static final int ACCEPT_BATCH = 16;

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /**
   * The limits of a port.
   *
   * @param connections the number of connections that may stay open. See {@link OpenConnections}
   *     for what happens beyond it
   * @param head the timeout for the head of a request, counted from its first byte
   * @param idle how long a client may send no request, or read nothing of its response
   * @param timeLimits provides the periods of {@link ClientPace}
   * @param nanos a monotonic clock
   * @param unseenNanos see {@link PauseDetector#unseenNanos}
   */
  public record Limits(
      int connections,
      Duration head,
      Duration idle,
      TimeLimits timeLimits,
      LongSupplier nanos,
      LongSupplier unseenNanos) {
    /** The value of a timeout that is turned off. */
    public static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);
  }

  /** Creates the flow from one client's input to its output. */
  public interface Protocol extends Function<ClientConnection, Flow<ByteString, ByteString, ?>> {
    /** Returns this protocol for a node without tokens, where each address is a tenant. */
    default Protocol withAddressesAsTenants() {
      return client -> {
        client.belongTo(Principal.tenantOf(Principal.ANYONE, client.address()));
        return apply(client);
      };
    }
  }

  private enum Command {
    CHECK_LIMITS,
    UNBIND,
    CLOSE_CONNECTIONS
  }

  private record Closed(ClientConnection client) {}

  private final CompletableFuture<InetSocketAddress> bound = new CompletableFuture<>();
  private final CompletableFuture<Done> drained = new CompletableFuture<>();
  private final ShareStatistics statistics = new ShareStatistics();
  private final Set<ClientConnection> clients = ConcurrentHashMap.newKeySet();
  private final ActorRef acceptor;

  private ClientPort(
      ActorSystem system,
      InetSocketAddress address,
      Limits limits,
      WhenFull whenFull,
      Protocol protocol) {
    Props props =
        Props.create(Acceptor.class, () -> new Acceptor(address, limits, whenFull, protocol));
    acceptor =
        ((ExtendedActorSystem) system).systemActorOf(props, "client-port-" + UUID.randomUUID());
  }

  /** Starts accepting connections. The stage fails if the address cannot be bound. */
  public static CompletionStage<ClientPort> bind(
      ActorSystem system, InetSocketAddress address, Limits limits, Protocol protocol) {
    ClientPort port = new ClientPort(system, address, limits, WhenFull.DISMISS, protocol);
    return port.bound.thenApply(local -> port);
  }

  /**
   * Acts like {@link #bind} for a port on which a new client never waits for room. The port may
   * close any connection instead, so its requests must have no effect.
   */
  public static CompletionStage<ClientPort> bindForProbes(
      ActorSystem system, InetSocketAddress address, Limits limits, Protocol protocol) {
    ClientPort port = new ClientPort(system, address, limits, WhenFull.CLOSE_OLDEST, protocol);
    return port.bound.thenApply(local -> port);
  }

  public InetSocketAddress address() {
    return bound.join();
  }

  public ShareStatistics statistics() {
    return statistics;
  }

  /** Returns the number of connections with a transfer of at least this age that makes progress. */
  public long transfers(Duration age) {
    return clients.stream().filter(client -> client.isTransferring(age)).count();
  }

  /** Stops accepting connections. The stage completes once all open connections have closed. */
  public CompletionStage<Done> unbind() {
    acceptor.tell(Command.UNBIND, ActorRef.noSender());
    return drained;
  }

  /** Acts like {@link #unbind}, but also closes all connections. Idempotent. */
  public CompletionStage<Done> close() {
    acceptor.tell(Command.CLOSE_CONNECTIONS, ActorRef.noSender());
    return unbind();
  }

  /** The server actor of Pekko I/O in pull mode. It is binding, accepting, or draining. */
  private final class Acceptor extends AbstractActorWithTimers {
    private final Limits limits;
    private final Protocol protocol;
    private final OpenConnections open;
    private int requested; // The number of connections that the listener has yet to deliver.
    private boolean isClosing;

    Acceptor(InetSocketAddress address, Limits limits, WhenFull whenFull, Protocol protocol) {
      this.limits = limits;
      this.protocol = protocol;
      this.open = new OpenConnections(limits, whenFull, statistics);
      int backlog = whenFull == WhenFull.DISMISS ? BACKLOG : PROBE_BACKLOG;
      Tcp.Command bind =
          TcpMessage.bind(
              getSelf(), address, backlog, List.of(new KeepAlive()), /* pullMode= */ true);
      Tcp.get(getContext().getSystem()).manager().tell(bind, getSelf());
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Tcp.Bound.class, done -> onBound(getSender(), done.localAddress()))
          .match(
              Tcp.CommandFailed.class,
              failed -> {
                bound.completeExceptionally(
                    failed.cause().getOrElse(() -> new BindException(failed.toString())));
                getContext().stop(getSelf());
              })
          .build();
    }

    private void onBound(ActorRef listener, InetSocketAddress address) {
      getContext().getSystem().getEventStream().subscribe(getSelf(), TokensChanged.class);
      getTimers()
          .startTimerWithFixedDelay(Command.CHECK_LIMITS, Command.CHECK_LIMITS, CHECK_INTERVAL);
      getContext()
          .become(
              serving(() -> acceptMore(listener))
                  .matchEquals(Command.UNBIND, any -> listener.tell(TcpMessage.unbind(), getSelf()))
                  .match(Tcp.Unbound.class, any -> drain())
                  .build());
      acceptMore(listener);
      bound.complete(address);
    }

    /** The actor stays, because connections that were accepted last may follow the unbinding. */
    private void drain() {
      getContext().become(serving(this::drain).build());
      if (open.isEmpty()) {
        isClosing = true;
        getTimers().cancelAll();
        drained.complete(Done.getInstance());
      }
    }

    /** Manages the connections, and runs {@code onChange} whenever one has opened or closed. */
    private ReceiveBuilder serving(Runnable onChange) {
      return receiveBuilder()
          .match(
              Tcp.Connected.class,
              connected -> {
                requested--;
                serve(connected, getSender());
                onChange.run();
              })
          .match(
              Closed.class,
              closed -> {
                open.remove(closed.client());
                clients.remove(closed.client());
                onChange.run();
              })
          .matchEquals(
              Command.CHECK_LIMITS,
              any -> {
                open.forEach(ClientConnection::checkAuthorizations);
                open.forEach(ClientConnection::checkLimits);
                open.makeRoom();
              })
          .match(TokensChanged.class, any -> open.forEach(ClientConnection::checkAuthorizations))
          .matchEquals(
              Command.CLOSE_CONNECTIONS,
              any -> {
                isClosing = true;
                open.forEach(ClientConnection::close);
              });
    }

    private void acceptMore(ActorRef listener) {
      if (requested == 0 && open.room() > 0) {
        requested = Math.min(ACCEPT_BATCH, open.room());
        listener.tell(TcpMessage.resumeAccepting(requested), getSelf());
      }
    }

    private void serve(Tcp.Connected connected, ActorRef socket) {
      ClientConnection client =
          new ClientConnection(connected.remoteAddress(), connected.localAddress(), limits);
      open.add(client);
      clients.add(client);
      ActorRef self = getSelf();
      client.whenClosed(() -> self.tell(new Closed(client), self));
      if (isClosing) {
        client.close();
      }
      try {
        protocol
            .apply(client)
            .join(new ConnectionGuard(client, socket))
            .run(getContext().getSystem());
      } catch (RuntimeException failure) {
        getContext()
            .getSystem()
            .log()
            .warning("Cannot serve the client {}: {}", client.address(), failure);
        socket.tell(TcpMessage.close(), self);
        client.onClosed();
      }
      open.makeRoom(); // The protocol may have named the tenant by now.
    }

    @Override
    public void postStop() {
      bound.completeExceptionally(
          new BindException("the node stopped before it had bound the port"));
      drained.complete(Done.getInstance());
    }
  }

  /** Detects dead clients on a port without an idle timeout. */
  private static final class KeepAlive extends Inet.AbstractSocketOption {
    @Override
    public void afterConnect(Socket socket) {
      try {
        socket.setKeepAlive(true);
      } catch (SocketException reset) {
        // The first read fails too. If an option throws, Pekko never delivers the connection.
      }
    }
  }
}
