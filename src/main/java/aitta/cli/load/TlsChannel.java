package aitta.cli.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLParameters;

/**
 * The client side of TLS on a non-blocking socket. Its methods never wait for I/O, but they run the
 * handshake's computations on the calling thread.
 */
final class TlsChannel {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SSLEngine engine;
  // Encrypted bytes from the socket; in write mode between calls.
  private final ByteBuffer received;
  private final ByteBuffer toSend; // Encrypted bytes for the socket; in read mode between calls.

  TlsChannel(SSLContext context, InetSocketAddress address) throws IOException {
    engine = context.createSSLEngine(address.getHostString(), address.getPort());
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // Enables hostname verification.
    engine.setSSLParameters(parameters);
    received = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    toSend = ByteBuffer.allocate(engine.getSession().getPacketBufferSize()).limit(0);
    engine.beginHandshake();
  }

  boolean isHandshaking() {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
  }

  /** Returns whether encrypted bytes are still waiting to be sent. */
  boolean hasToSend() {
    return toSend.hasRemaining();
  }

  /** Sends as much of the handshake and of {@code plain} as the socket accepts. */
  void write(SocketChannel channel, ByteBuffer plain) throws IOException {
    do {
      while (engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      }
      engine.wrap(plain, toSend.compact());
    } while (toSend.flip().hasRemaining() && channel.write(toSend) > 0);
  }

  /**
   * Reads once from the socket, decrypts all complete records, and responds to those of a
   * handshake.
   *
   * @return false at the end of the stream
   */
  boolean read(SocketChannel channel, ResponseBuffer plain) throws IOException {
    boolean isOpen = channel.read(received) >= 0;
    int recordBytes = engine.getSession().getApplicationBufferSize();
    received.flip();
    while (engine.unwrap(received, plain.room(recordBytes)).bytesConsumed() > 0) {
      if (isHandshaking() && !engine.isInboundDone()) {
        write(channel, NOTHING);
      }
    }
    received.compact();
    return isOpen && !engine.isInboundDone();
  }
}
