package aitta.server.frontend.connection;

import aitta.server.support.config.TimeFactor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.io.Inet;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.stream.scaladsl.TcpAttributes;
import org.apache.pekko.util.ByteString;

/**
 * A port for HTTP or Redis clients. It runs one stream for each connection, limits the number of
 * connections, and periodically checks their time limits. This class is thread-safe.
 */
public final class ClientPort {
  /** The length of the operating system's queue of connections that are waiting to be accepted. */
  private static final int BACKLOG = 1024;

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /** The time after the end of its stream at which a socket is first checked for being closed. */
  private static final Duration FIRST_CHECK = Duration.ofMillis(10);

  /**
   * The minimum idle time before a connection may be closed to make room for a new one. Active
   * clients also pause between requests, and closing their connections would make them reconnect.
   */
  private static final Duration LEAST_IDLE = Duration.ofSeconds(1);

  /**
   * The limits of a port.
   *
   * @param connections the number of connections that may stay open. The port accepts one more, and
   *     then makes further clients wait until a connection closes or is idle enough to be closed
   * @param head the timeout for the head of a request, counted from its first byte
   * @param idle how long a client may send no request, or read nothing of its response
   * @param timeFactor extends the limits of {@link ClientPace}
   * @param nanos a monotonic clock
   * @param unseenNanos see {@link PauseDetector#unseenNanos}
   */
  public record Limits(
      int connections,
      Duration head,
      Duration idle,
      TimeFactor timeFactor,
      LongSupplier nanos,
      LongSupplier unseenNanos) {
    /** The value of a timeout that is turned off. */
    public static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);
  }

  /** Creates the flow from one client's input to its output. */
  public interface Protocol extends Function<ClientConnection, Flow<ByteString, ByteString, ?>> {}

  private final ActorSystem system;
  private final Limits limits;
  private final Protocol protocol;
  private final Sockets sockets = new Sockets();
  private final Set<Open> open = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Tcp.ServerBinding> binding;
  private final CompletionStage<Done> drained;
  private volatile boolean isClosed;

  private ClientPort(
      ActorSystem system, InetSocketAddress address, Limits limits, Protocol protocol) {
    this.system = system;
    this.limits = limits;
    this.protocol = protocol;
    Pair<CompletionStage<Tcp.ServerBinding>, CompletionStage<Done>> stream =
        Tcp.get(system)
            .bind(
                address.getHostString(),
                address.getPort(),
                BACKLOG,
                List.of(sockets),
                /* halfClose= */ true,
                Optional.empty())
            .mapAsyncUnordered(limits.connections() + 1, this::serve)
            .log("client port " + address)
            .toMat(Sink.ignore(), Keep.both())
            .run(system);
    binding = stream.first().toCompletableFuture();
    drained = stream.second();
    Cancellable checks =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                CHECK_INTERVAL, CHECK_INTERVAL, this::checkLimits, system.dispatcher());
    drained.whenComplete((done, failure) -> checks.cancel());
  }

  /** Starts accepting connections. The stage fails if the address cannot be bound. */
  public static CompletionStage<ClientPort> bind(
      ActorSystem system, InetSocketAddress address, Limits limits, Protocol protocol) {
    ClientPort port = new ClientPort(system, address, limits, protocol);
    return port.binding.thenApply(bound -> port);
  }

  /** Runs the stream of one connection, and returns a stage that completes when it has closed. */
  private CompletionStage<Done> serve(Tcp.IncomingConnection tcp) {
    ClientConnection client = new ClientConnection(tcp.remoteAddress(), tcp.localAddress(), limits);
    Open connection = new Open(client, sockets.take(tcp));
    open.add(connection);
    client.closeRequested.thenRun(connection::stopWriting);
    client.whenClosed(connection::onStreamEnded);
    if (isClosed) {
      client.close();
    }
    makeRoom();
    // With the smallest write buffer, Tcp holds only two writes, so the guard sees a slow reader.
    protocol
        .apply(client)
        .join(BidiFlow.fromGraph(new ConnectionGuard(client)))
        .join(tcp.flow().addAttributes(TcpAttributes.tcpWriteBufferSize(1)))
        .run(system);
    return connection.released;
  }

  private void checkLimits() {
    for (Open connection : open) {
      connection.client.checkLimits();
      connection.releaseIfClosed();
    }
    makeRoom();
  }

  /** Closes the connection that has been idle longest, if there are too many. */
  private void makeRoom() {
    if (open.size() <= limits.connections()) {
      return;
    }
    long seenUntil = limits.nanos().getAsLong() - limits.unseenNanos().getAsLong();
    ClientConnection idlest = null;
    long longest = LEAST_IDLE.toNanos();
    for (Open connection : open) {
      long idle = connection.client.idleNanos(seenUntil);
      if (idle >= longest) {
        longest = idle;
        idlest = connection.client;
      }
    }
    if (idlest != null) {
      idlest.close();
    }
  }

  public InetSocketAddress address() {
    return binding.join().localAddress();
  }

  /** Stops accepting connections. The stage completes once all open connections have closed. */
  public CompletionStage<Done> unbind() {
    binding.join().unbind();
    return drained;
  }

  /** Acts like {@link #unbind}, but also closes all connections. Idempotent. */
  public CompletionStage<Done> close() {
    isClosed = true;
    open.forEach(connection -> connection.client.close());
    return unbind();
  }

  /**
   * A connection that counts against the limit. After its stream has completed, Tcp waits without a
   * limit for a client that does not read the last write. Only the socket shows and ends that wait.
   */
  private final class Open {
    final ClientConnection client;
    final Socket socket;
    final CompletableFuture<Done> released = new CompletableFuture<>();

    Open(ClientConnection client, Socket socket) {
      this.client = client;
      this.socket = socket;
    }

    void onStreamEnded() {
      if (!releaseIfClosed()) {
        system.scheduler().scheduleOnce(FIRST_CHECK, this::releaseIfClosed, system.dispatcher());
      }
    }

    /** Makes a pending write fail, after which Tcp closes the socket. */
    void stopWriting() {
      try {
        socket.shutdownOutput();
      } catch (IOException alreadyClosed) {
        // No write is pending.
      }
      releaseIfClosed();
    }

    boolean releaseIfClosed() {
      if (client.isClosed() && (socket.isClosed() || client.closeRequested.isDone())) {
        open.remove(this);
        released.complete(Done.getInstance());
      }
      return released.isDone();
    }
  }

  /** Configures each accepted socket, and keeps it until Tcp emits its connection. */
  private static final class Sockets extends Inet.AbstractSocketOption {
    private final Map<List<SocketAddress>, Socket> accepted = new ConcurrentHashMap<>();

    @Override
    public void afterConnect(Socket socket) {
      accepted.put(
          List.of(socket.getRemoteSocketAddress(), socket.getLocalSocketAddress()), socket);
      try {
        socket.setKeepAlive(true); // This detects dead clients on a port without an idle timeout.
      } catch (SocketException reset) {
        // The first read fails too. If an option throws, Tcp.bind accepts no further connection.
      }
    }

    Socket take(Tcp.IncomingConnection tcp) {
      return accepted.remove(List.<SocketAddress>of(tcp.remoteAddress(), tcp.localAddress()));
    }
  }
}
