package aitta.cli.load;

import aitta.cli.load.LoadProtocol.Http;
import aitta.cli.load.LoadProtocol.Redis;
import aitta.cli.load.LoadProtocol.Response;
import aitta.cli.load.OperationMix.Operation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;

/** A non-blocking connection with at most one request in flight. Not thread-safe. */
final class LoadConnection {
  private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();

  /** The state that is discarded when the connection closes. */
  private record Session(SocketChannel channel, @Nullable TlsChannel tls, ResponseBuffer in) {}

  private final Selector selector;
  private final InetSocketAddress address;
  private final @Nullable SSLContext encryption;
  private final LoadProtocol protocol;
  private final ByteBuffer out;
  private @Nullable Session session;
  private long retryNanos = System.nanoTime();

  /** Creates a connection that is not yet connected. */
  LoadConnection(
      Selector selector,
      URI url,
      @Nullable SSLContext encryption,
      LoadPlan plan,
      TestValues values) {
    this.selector = selector;
    this.address = new InetSocketAddress(url.getHost(), url.getPort());
    this.encryption = LoadPlan.isEncrypted(url) ? encryption : null;
    this.protocol = plan.isRedis() ? new Redis(plan, values) : new Http(plan, url, values);
    // The bucket, the key and the fixed parts of a request take less than 512 bytes.
    this.out = ByteBuffer.allocateDirect(512 + (url + plan.token()).length() + plan.valueBytes);
  }

  /** Returns whether the connection is established, including any TLS handshake. */
  boolean isReady() {
    return session != null
        && session.channel.isConnected()
        && (session.tls == null || !session.tls.isHandshaking());
  }

  /** Starts to connect, unless the channel is already open or the retry delay has not elapsed. */
  void connect(long nowNanos) throws IOException {
    if (session != null || nowNanos - retryNanos < 0) {
      return;
    }
    retryNanos = nowNanos + RETRY_NANOS;
    out.limit(0);
    protocol.reset();
    TlsChannel tls = encryption == null ? null : new TlsChannel(encryption, address);
    SocketChannel channel = SocketChannel.open();
    session = new Session(channel, tls, new ResponseBuffer());
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
    int awaited = channel.connect(address) ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT;
    channel.register(selector, awaited, this);
  }

  void send(Operation operation) throws IOException {
    protocol.write(operation, out.clear());
    out.flip();
    flush(Objects.requireNonNull(session));
  }

  /**
   * Connects, writes and reads as far as possible without blocking.
   *
   * @return the response once it is complete, otherwise null
   * @throws IOException if I/O fails, the response is malformed, or the server closed the
   *     connection
   */
  @Nullable Response advance() throws IOException {
    Session open = Objects.requireNonNull(session);
    if (!open.channel.finishConnect()) {
      return null;
    }
    boolean isOpen =
        open.tls == null
            ? open.channel.read(open.in.room(1)) >= 0
            : open.tls.read(open.channel, open.in);
    Response response = open.in.take(protocol);
    if (response == null) {
      if (!isOpen) {
        throw new IOException("the server closed the connection");
      }
      flush(open);
    }
    return response;
  }

  private void flush(Session open) throws IOException {
    if (open.tls != null) {
      open.tls.write(open.channel, out);
    } else if (out.hasRemaining()) {
      open.channel.write(out);
    }
    boolean hasMore = open.tls == null ? out.hasRemaining() : open.tls.hasToSend();
    int awaited = hasMore ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
    open.channel.keyFor(selector).interestOps(awaited);
  }

  void close() {
    if (session != null) {
      IOUtils.closeQuietly(session.channel);
      session = null;
    }
  }
}
