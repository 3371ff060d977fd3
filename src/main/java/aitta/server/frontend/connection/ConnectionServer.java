package aitta.server.frontend.connection;

import aitta.server.support.clock.BootClock;
import aitta.server.support.concurrent.Daemons;
import aitta.server.support.config.Resources;
import aitta.server.support.config.TimeFactor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts client connections and distributes them among selector threads. The first of these
 * threads also accepts connections and enforces the timeouts. The package documentation explains
 * why this replaces Pekko's own TCP binding.
 */
public final class ConnectionServer {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionServer.class);
  private static final long SWEEP_MILLIS = 1000;

  /**
   * The minimum idle time before a connection may be closed to admit a new connection. Active
   * clients also pause briefly between requests, and closing their connections would only make them
   * reconnect.
   */
  private static final Duration LEAST_IDLE = Duration.ofSeconds(1);

  /** Applies during a retry storm, when the node can least afford further reconnects. */
  private static final Duration LEAST_IDLE_IN_STORM = Duration.ofSeconds(5);

  /** The length of the operating system's queue of connections that are waiting to be accepted. */
  private static final int BACKLOG = 1024;

  /** Empties a full accept queue in a few rounds, between which the open connections are read. */
  private static final int ACCEPTS_PER_SELECT = BACKLOG / 4;

  /** Keeps a flood of reconnects from delaying the requests of the established connections. */
  private static final int ACCEPTS_PER_SELECT_IN_STORM = 8;

  /**
   * The connection limits of a server.
   *
   * @param max the maximum number of open connections. A further connection replaces the connection
   *     that has been idle longest, or waits if none is idle
   * @param head the timeout for receiving the request line and headers, counted from their first
   *     byte
   * @param idle how long a connection may be without traffic between two requests
   * @param timeFactor extends the limits on slow clients and on input that waited during a pause
   * @param admission the queue that detects retry storms, during which only a connection that has
   *     been idle for longer is replaced
   */
  public record Limits(
      int max, Duration head, Duration idle, TimeFactor timeFactor, AdmissionQueue admission) {}

  /** Receives each new connection. Must not block. */
  public interface Handler extends Consumer<ClientConnection> {}

  private final ServerSocketChannel listener;
  private final List<Selector> selectors;
  private final Selector selector; // the first of the selectors
  private final Limits limits;
  private final Handler opened;
  private final LongSupplier nanos;
  private final SelectionKey listening;
  private final PauseDetector pauses;
  private final AcceptBacklog backlog = new AcceptBacklog(BACKLOG + 1); // Linux admits one more.
  private volatile boolean isClosing;
  private boolean isFailing; // whether accept() has failed since the last timeout check
  private volatile boolean isAtLimit; // whether a new client is waiting for a connection slot
  private boolean isBusy; // whether a search since the last timeout check found no idle connection
  private boolean hasTriedToAccept; // whether the last select() reported a waiting connection
  private long fullNanos; // when the connection limit last held up a client
  private int nextSelector;
  private long sweptNanos;

  private ConnectionServer(
      ServerSocketChannel listener,
      List<Selector> selectors,
      Limits limits,
      LongSupplier nanos,
      Handler opened)
      throws IOException {
    this.listener = listener;
    this.selectors = List.copyOf(selectors);
    this.selector = selectors.get(0);
    this.listening = listener.register(selector, SelectionKey.OP_ACCEPT);
    this.limits = limits;
    this.pauses = new PauseDetector(BootClock.OF_THIS_MACHINE, limits.timeFactor());
    this.opened = opened;
    this.nanos = nanos;
    this.fullNanos = nanos.getAsLong();
    this.sweptNanos = fullNanos;
  }

  /**
   * Binds the address and starts accepting connections.
   *
   * @throws IOException if the address cannot be bound
   */
  public static ConnectionServer bind(InetSocketAddress address, Limits limits, Handler opened)
      throws IOException {
    return bind(address, limits, System::nanoTime, opened);
  }

  /** Binds a server that enforces its limits by a clock on the scale of {@link System#nanoTime}. */
  public static ConnectionServer bind(
      InetSocketAddress address, Limits limits, LongSupplier nanos, Handler opened)
      throws IOException {
    return bind(address, limits, Resources.ofThisProcess().socketThreads(), nanos, opened);
  }

  static ConnectionServer bind(
      InetSocketAddress address, Limits limits, int threads, LongSupplier nanos, Handler opened)
      throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open();
    List<Selector> selectors = new ArrayList<>();
    try {
      listener.bind(address, BACKLOG);
      listener.configureBlocking(false);
      while (selectors.size() < threads) {
        selectors.add(Selector.open());
      }
      ConnectionServer server = new ConnectionServer(listener, selectors, limits, nanos, opened);
      ThreadFactory factory = Daemons.named("aitta-http-connections");
      factory.newThread(server::run).start();
      for (Selector other : selectors.subList(1, threads)) {
        factory.newThread(() -> server.serve(other)).start();
      }
      return server;
    } catch (IOException e) {
      listener.close();
      for (Selector opening : selectors) {
        opening.close();
      }
      throw new IOException("Bind failed: " + address + ": " + e.getMessage(), e);
    }
  }

  /** Returns the address and port that the server listens on. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.socket().getLocalSocketAddress();
  }

  /** Returns whether a client is waiting because of the connection limit. */
  boolean isAtLimit() {
    return isAtLimit;
  }

  /** Stops accepting connections. Open connections keep working. */
  public void unbind() throws IOException {
    listener.close();
    selector.wakeup(); // Java releases the socket only during the selector's next select().
  }

  /** Makes the selector threads close all connections and exit. Does not wait for them. */
  public void close() {
    isClosing = true;
    selector.wakeup();
  }

  private void run() {
    while (!isClosing) {
      try {
        boolean isListening = !isAtLimit && !isFailing;
        hasTriedToAccept = false;
        if (!backlog.isEmpty() && isListening) {
          selector.selectNow(this::ready); // Waiting would hide that the accept queue is empty.
        } else {
          selector.select(this::ready, PauseDetector.TICK.toMillis());
        }
        if (isListening && !hasTriedToAccept) {
          backlog.onEmpty();
        }
        pauses.tick();
        long now = nanos.getAsLong();
        if (now - sweptNanos >= TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS)) {
          sweptNanos = now;
          isFailing = false;
          isBusy = false;
          forAll(connection -> connection.endIfOverdue(now, limits.head(), limits.idle()));
        }
        if (isAtLimit && !hasRoom()) {
          isBusy = isBusy || !endIdlest(now);
        } else if (listening.isValid() && !isFailing) {
          fullNanos = isAtLimit ? now : fullNanos;
          isAtLimit = false;
          listening.interestOps(SelectionKey.OP_ACCEPT);
        }
      } catch (IOException | RuntimeException e) {
        // An exception is expected if unbind() has just closed the listener.
        if (listener.isOpen()) {
          LOG.error("Unexpected error in the selector loop for client connections; continuing", e);
        }
      }
    }
    forAll(ClientConnection::close);
    try {
      listener.close();
      for (Selector each : selectors) {
        each.close();
      }
    } catch (IOException e) {
      LOG.warn("Failed to close the listening socket for clients: {}", e.getMessage());
    }
  }

  /** Runs one of the additional selectors, until the first thread closes it. */
  private void serve(Selector own) {
    while (own.isOpen()) {
      try {
        own.select(this::ready);
        if (isAtLimit && hasRoom()) {
          selector.wakeup();
        }
      } catch (IOException | RuntimeException e) {
        if (!isClosing) {
          LOG.error("Unexpected error in the selector loop for client connections; continuing", e);
        }
      }
    }
  }

  /**
   * Closes the connection that has been idle longest. Returns false if none is idle long enough.
   */
  private boolean endIdlest(long nowNanos) {
    ClientConnection[] idlest = {null};
    long[] longest = {
      (limits.admission().isRetryStorm() ? LEAST_IDLE_IN_STORM : LEAST_IDLE).toNanos()
    };
    forAll(
        connection -> {
          long idle = connection.idleNanos(nowNanos);
          if (idle >= longest[0]) {
            longest[0] = idle;
            idlest[0] = connection;
          }
        });
    if (idlest[0] == null) {
      return false;
    }
    idlest[0].close(); // The connection counts against the limit until the next select().
    return true;
  }

  private void forAll(Consumer<ClientConnection> action) {
    for (Selector each : selectors) {
      for (SelectionKey key : each.keys()) {
        if (key.attachment() instanceof ClientConnection connection) {
          action.accept(connection);
        }
      }
    }
  }

  private void ready(SelectionKey key) {
    if (key.attachment() instanceof ClientConnection connection) {
      connection.ready();
    } else if (key.isValid()) {
      accept();
    }
  }

  private boolean hasRoom() {
    int keys = 0;
    for (Selector each : selectors) {
      keys += each.keys().size();
    }
    // One key belongs to the listening socket, hence <= rather than <.
    return keys <= limits.max();
  }

  private void accept() {
    hasTriedToAccept = true;
    backlog.onWaiting(nanos.getAsLong());
    int most = limits.admission().isRetryStorm() ? ACCEPTS_PER_SELECT_IN_STORM : ACCEPTS_PER_SELECT;
    try {
      for (int accepted = 1; hasRoom(); accepted++) {
        SocketChannel channel = listener.accept();
        if (channel == null) {
          backlog.onEmpty();
          return;
        }
        open(channel, backlog.onAccepted(nanos.getAsLong()));
        if (!hasRoom() || accepted >= most) {
          return; // The next select() shows whether another client is waiting.
        }
      }
      isAtLimit = true;
    } catch (IOException e) {
      LOG.warn(
          "Failed to accept a client connection, retrying in a second. Check the limit on"
              + " open files. Cause: {}",
          e.getMessage());
      isFailing = true;
    }
    listening.interestOps(0);
  }

  private void open(SocketChannel channel, long earliestNanos) throws IOException {
    try {
      channel.configureBlocking(false);
      SelectionKey key = channel.register(selectors.get(nextSelector), 0);
      nextSelector = (nextSelector + 1) % selectors.size();
      ClientConnection connection = new ClientConnection(channel, key, pauses, limits.timeFactor());
      key.attach(connection);
      if (hasLeftAcceptQueue(connection, earliestNanos)) {
        connection.close();
        return;
      }
      opened.accept(connection);
      connection.startReading();
    } catch (IOException e) {
      channel.close(); // The client has already disconnected.
    }
  }

  /**
   * Examines a connection that may have waited long to be accepted, and returns whether its client
   * has given up. After a long wait, a request and a close are read together, however far apart
   * they arrived.
   *
   * <p>Outside a retry storm, a wait is long if a pause of that length would be. A shorter limit
   * would drop bursts of clients that close right after sending.
   *
   * @param earliestNanos the earliest time at which the connection may have arrived
   */
  private boolean hasLeftAcceptQueue(ClientConnection connection, long earliestNanos) {
    long now = nanos.getAsLong();
    long longWait =
        limits.admission().isRetryStorm()
            ? ClientConnection.AT_ONCE.toNanos()
            : PauseDetector.PAUSE_NANOS;
    if (now - earliestNanos < longWait) {
      return false;
    }
    boolean hasLeft = connection.hasLeftWhileWaiting(earliestNanos);
    if (connection.unreadBytes() == 0) {
      return hasLeft;
    }
    if (hasLeft) {
      limits.admission().onAbandonedUnseen(now - earliestNanos);
    } else if (now - fullNanos >= longWait) {
      // This thread lacks CPU time. If the connection limit were the cause, holding back the
      // request would only keep the port full.
      connection.markDelayed();
    }
    return hasLeft;
  }
}
