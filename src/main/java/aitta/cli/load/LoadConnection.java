package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;

/** One connection with at most one request in flight. Used by one thread; nothing here blocks. */
final class LoadConnection {
  final LoadOperation operation = new LoadOperation();
  final ResponseParser parser;
  long dueNanos;
  long sentNanos;
  boolean busy;

  private final InetSocketAddress address;
  private final SSLContext encryption;
  private final RequestWriter writer;
  private final ByteBuffer out;
  private SocketChannel channel;
  private TlsChannel tls; // null without encryption
  private boolean ready;
  private boolean greets; // before the next request
  private SelectionKey key;
  private long retryNanos;

  /**
   * @param encryption null for none
   */
  LoadConnection(
      InetSocketAddress address,
      SSLContext encryption,
      RequestWriter writer,
      ResponseParser parser,
      int valueBytes) {
    this.address = address;
    this.encryption = encryption;
    this.writer = writer;
    this.parser = parser;
    this.out = ByteBuffer.allocateDirect(writer.longest(valueBytes));
  }

  /** Whether a request can be sent. */
  boolean isReady() {
    return ready;
  }

  /**
   * Starts to connect, unless an attempt is under way or the last one was recent.
   *
   * @return whether the connection is ready
   */
  boolean connect(Selector selector, long nowNanos, long retryAfterNanos) throws IOException {
    if (channel != null || nowNanos - retryNanos < 0 && retryNanos != 0) {
      return false;
    }
    retryNanos = nowNanos + retryAfterNanos;
    greets = true;
    channel = SocketChannel.open();
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    boolean at = channel.connect(address);
    key = channel.register(selector, at ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
    if (encryption != null) {
      tls = new TlsChannel(encryption, address.getHostString(), address.getPort());
    }
    return at && goOn();
  }

  /**
   * Continues to connect.
   *
   * @return whether the connection is ready
   */
  boolean goOn() throws IOException {
    if (!channel.finishConnect()) {
      return false;
    }
    ready = tls == null || tls.handshake(channel);
    listen(tls != null && tls.hasToSend());
    return ready;
  }

  /** Sends the request for {@link #operation}. */
  void send(TestValues values) throws IOException {
    out.clear();
    parser.reset(greets ? writer.greet(out) : 0);
    greets = false;
    writer.write(out, operation, values);
    out.flip();
    busy = true;
    flush();
  }

  void flush() throws IOException {
    if (tls == null) {
      channel.write(out);
      listen(out.hasRemaining());
    } else {
      listen(!tls.write(channel, out));
    }
  }

  private void listen(boolean forWriting) {
    int wanted = forWriting ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
    if (key.interestOps() != wanted) {
      key.interestOps(wanted);
    }
  }

  /**
   * Reads available bytes.
   *
   * @return whether the answer is complete
   * @throws IOException also if the server closed the connection
   */
  boolean receive(ByteBuffer scratch) throws IOException {
    while (true) {
      scratch.clear();
      int count = tls == null ? channel.read(scratch) : tls.read(channel, scratch);
      if (count < 0) {
        throw new IOException("the server ended the connection");
      }
      if (count == 0) {
        return false;
      }
      if (!busy) {
        throw new IOException("an answer that nobody asked for");
      }
      if (taken(scratch.flip())) {
        return true;
      }
      if (tls == null) {
        return false; // from here on the selector reports readiness
      }
    }
  }

  private boolean taken(ByteBuffer more) throws IOException {
    try {
      return parser.take(more);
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
        // the connection is unusable whether closing worked or not
      }
      channel = null;
      key = null;
    }
  }
}
