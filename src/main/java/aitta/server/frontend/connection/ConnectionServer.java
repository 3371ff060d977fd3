package aitta.server.frontend.connection;

import aitta.server.support.concurrent.Daemons;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts client connections and runs the selector for all of them on one thread. The description
 * of the package explains why this replaces Pekko's own TCP binding.
 */
public final class ConnectionServer {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionServer.class);
  private static final long SWEEP_MILLIS = 1000;

  /**
   * Time after which an idle connection makes room for a new one. Clients under load are silent for
   * moments, too, and would only come back.
   */
  private static final Duration LEAST_IDLE = Duration.ofSeconds(1);

  /** Connections that wait to be accepted, beyond the open ones. */
  private static final int BACKLOG = 1024;

  /**
   * @param max number of connections at the same time. A further one takes the place of the one
   *     that has been idle longest, or waits while none is idle
   * @param head time for the head of a request, from its first byte
   * @param idle time without a byte either way between two requests
   */
  public record Limits(int max, Duration head, Duration idle) {}

  /** Takes a new connection and its bytes. Must not block. */
  public interface Handler
      extends BiConsumer<ClientConnection, Flow<ByteString, ByteString, NotUsed>> {}

  private final ServerSocketChannel listener;
  private final Selector selector;
  private final Limits limits;
  private final Handler opened;
  private final SelectionKey listening;
  private volatile boolean isClosing;
  private boolean isFailing; // to accept connections; until the next sweep
  private boolean isCrowded; // whether a client waits for a place
  private boolean isBusy; // whether no connection was idle; until the next sweep
  private long sweptNanos = System.nanoTime();

  private ConnectionServer(
      ServerSocketChannel listener, Selector selector, Limits limits, Handler opened)
      throws IOException {
    this.listener = listener;
    this.listening = listener.register(selector, SelectionKey.OP_ACCEPT);
    this.selector = selector;
    this.limits = limits;
    this.opened = opened;
  }

  /**
   * Starts to accept connections.
   *
   * @throws IOException if the address cannot be listened on
   */
  public static ConnectionServer bind(InetSocketAddress address, Limits limits, Handler opened)
      throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open();
    try {
      listener.bind(address, BACKLOG);
      listener.configureBlocking(false);
      ConnectionServer server = new ConnectionServer(listener, Selector.open(), limits, opened);
      Daemons.named("aitta-http-connections").newThread(server::run).start();
      return server;
    } catch (IOException e) {
      listener.close();
      throw new IOException("Bind failed: " + address + ": " + e.getMessage(), e);
    }
  }

  /** Address and port that the server listens on. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.socket().getLocalSocketAddress();
  }

  /** Accepts no more connections; open ones go on. */
  public void unbind() throws IOException {
    listener.close();
    selector.wakeup(); // which frees the socket
  }

  /** Ends all connections, and the thread. */
  public void close() {
    isClosing = true;
    selector.wakeup();
  }

  private void run() {
    while (!isClosing) {
      try {
        selector.select(this::ready, SWEEP_MILLIS);
        long now = System.nanoTime();
        if (now - sweptNanos >= TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS)) {
          sweptNanos = now;
          isFailing = false;
          isBusy = false;
          forAll(connection -> connection.endIfOverdue(now, limits.head(), limits.idle()));
        }
        if (isCrowded && !hasRoom()) {
          isBusy = isBusy || !endIdlest(now);
        } else if (listening.isValid() && !isFailing) {
          isCrowded = false;
          listening.interestOps(SelectionKey.OP_ACCEPT);
        }
      } catch (IOException | RuntimeException e) {
        if (listener.isOpen()) { // else it may have been closed just now
          LOG.error("Waiting for connections failed", e);
        }
      }
    }
    forAll(ClientConnection::close);
    try {
      listener.close();
      selector.close();
    } catch (IOException e) {
      LOG.warn("The HTTP server did not close in order: {}", e.getMessage());
    }
  }

  /** Ends the connection that has been idle longest; returns false if none has been for a while. */
  private boolean endIdlest(long nowNanos) {
    ClientConnection[] idlest = {null};
    long[] longest = {LEAST_IDLE.toNanos()};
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
    idlest[0].close(); // its key is gone after the next selection
    return true;
  }

  private void forAll(Consumer<ClientConnection> action) {
    for (SelectionKey key : selector.keys()) {
      if (key.attachment() instanceof ClientConnection connection) {
        action.accept(connection);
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
    return selector.keys().size() <= limits.max(); // one of the keys is the listener's
  }

  private void accept() {
    try {
      while (hasRoom()) {
        SocketChannel channel = listener.accept();
        if (channel == null) {
          return;
        }
        open(channel);
        if (!hasRoom()) {
          return; // the next selection tells whether somebody waits
        }
      }
      isCrowded = true;
    } catch (IOException e) {
      LOG.warn("Connections cannot be accepted for a moment: {}", e.getMessage());
      isFailing = true;
    }
    listening.interestOps(0);
  }

  private void open(SocketChannel channel) throws IOException {
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true); // some may be idle for ever
      SelectionKey key = channel.register(selector, SelectionKey.OP_READ);
      ClientConnection connection = new ClientConnection(channel, key);
      key.attach(connection);
      opened.accept(connection, Flow.fromGraph(new ConnectionStage(connection)));
    } catch (IOException e) {
      channel.close(); // the client has gone already
    }
  }
}
