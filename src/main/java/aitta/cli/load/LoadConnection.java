package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A non-blocking connection with at most one request in flight. Not thread-safe. */
final class LoadConnection {
  final LoadOperation operation = new LoadOperation();
  final ResponseParser parser;
  long dueNanos;
  long sentNanos;
  boolean busy;

  private final InetSocketAddress address;
  private final @Nullable SSLContext encryption;
  private final RequestWriter writer;
  private final ByteBuffer out;
  private @Nullable SocketChannel channel;
  private @Nullable TlsChannel tls; // Null if the connection does not use TLS.
  private boolean ready;
  private boolean needsSetup; // Whether AUTH and SELECT must be sent before the next Redis request.
  private @Nullable SelectionKey key;
  private long retryNanos;

  /** Creates a connection that is not yet connected. */
  LoadConnection(
      InetSocketAddress address,
      @Nullable SSLContext encryption,
      RequestWriter writer,
      ResponseParser parser,
      int valueBytes) {
    this.address = address;
    this.encryption = encryption;
    this.writer = writer;
    this.parser = parser;
    this.out = ByteBuffer.allocateDirect(writer.maxRequestBytes(valueBytes));
  }

  /** Returns whether the connection is established, including any TLS handshake. */
  boolean isReady() {
    return ready;
  }

  /**
   * Starts to connect, unless the channel is already open or the retry delay has not elapsed.
   *
   * @return whether this call established the connection
   */
  boolean connect(Selector selector, long nowNanos, long retryAfterNanos) throws IOException {
    if (channel != null || nowNanos - retryNanos < 0 && retryNanos != 0) {
      return false;
    }
    retryNanos = nowNanos + retryAfterNanos;
    needsSetup = true;
    channel = SocketChannel.open();
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    boolean at = channel.connect(address);
    key = channel.register(selector, at ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
    if (encryption != null) {
      tls = new TlsChannel(encryption, address.getHostString(), address.getPort());
    }
    return at && continueConnecting();
  }

  /**
   * Advances the TCP connect and the TLS handshake.
   *
   * @return whether the connection is established
   */
  boolean continueConnecting() throws IOException {
    if (!Objects.requireNonNull(channel).finishConnect()) {
      return false;
    }
    ready = tls == null || tls.handshake(channel);
    listen(tls != null && tls.hasToSend());
    return ready;
  }

  /** Sends the request for {@link #operation}. */
  void send(TestValues values) throws IOException {
    out.clear();
    parser.reset(needsSetup ? writer.writeSetupCommands(out) : 0);
    needsSetup = false;
    writer.write(out, operation, values);
    out.flip();
    busy = true;
    flush();
  }

  void flush() throws IOException {
    if (tls == null) {
      Objects.requireNonNull(channel).write(out);
      listen(out.hasRemaining());
    } else {
      listen(!tls.write(Objects.requireNonNull(channel), out));
    }
  }

  private void listen(boolean forWriting) {
    int wanted = forWriting ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
    if (Objects.requireNonNull(key).interestOps() != wanted) {
      key.interestOps(wanted);
    }
  }

  /**
   * Reads the available bytes.
   *
   * @return whether the response is complete
   * @throws IOException if reading fails, the response is malformed, or the server closed the
   *     connection
   */
  boolean receive(ByteBuffer scratch) throws IOException {
    while (true) {
      scratch.clear();
      int count =
          tls == null
              ? Objects.requireNonNull(channel).read(scratch)
              : tls.read(Objects.requireNonNull(channel), scratch);
      if (count < 0) {
        throw new IOException("the server closed the connection");
      }
      if (count == 0) {
        return false;
      }
      if (!busy) {
        throw new IOException("received a response although no request was in flight");
      }
      if (taken(scratch.flip())) {
        return true;
      }
      if (tls == null) {
        return false; // The selector reports when more bytes arrive.
      }
    }
  }

  private boolean taken(ByteBuffer more) throws IOException {
    try {
      return parser.feed(more);
    } catch (IllegalStateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  void close() {
    busy = false;
    ready = false;
    tls = null;
    if (channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        // The connection is discarded whether or not closing succeeded.
      }
      channel = null;
      key = null;
    }
  }
}
