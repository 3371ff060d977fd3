package aitta.cli.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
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
  private final ByteBuffer early; // Application data that was decrypted during the handshake.

  TlsChannel(SSLContext context, String host, int port) throws IOException {
    engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // Enables hostname verification.
    engine.setSSLParameters(parameters);
    received = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    toSend = ByteBuffer.allocate(engine.getSession().getPacketBufferSize()).limit(0);
    early = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
    engine.beginHandshake();
  }

  /**
   * Advances the handshake as far as possible without blocking.
   *
   * @return whether the handshake is complete
   */
  boolean handshake(SocketChannel channel) throws IOException {
    while (flush(channel)) {
      HandshakeStatus status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      } else if (status == HandshakeStatus.NEED_WRAP) {
        wrap(NOTHING);
      } else if (status == HandshakeStatus.NOT_HANDSHAKING || status == HandshakeStatus.FINISHED) {
        return true;
      } else if (unwrap(channel, early) <= 0 && isWaiting()) {
        return false;
      }
    }
    return false;
  }

  private boolean isWaiting() {
    HandshakeStatus status = engine.getHandshakeStatus();
    return status == HandshakeStatus.NEED_UNWRAP || status == HandshakeStatus.NEED_UNWRAP_AGAIN;
  }

  /** Returns whether encrypted bytes are still waiting to be sent. */
  boolean hasToSend() {
    return toSend.hasRemaining();
  }

  /**
   * Sends as much as the socket accepts.
   *
   * @return whether everything was sent
   */
  boolean write(SocketChannel channel, ByteBuffer plain) throws IOException {
    while (flush(channel)) {
      if (!plain.hasRemaining()) {
        return true;
      }
      wrap(plain);
    }
    return false;
  }

  /**
   * Reads and decrypts as much as is available and fits into {@code plain}.
   *
   * @return the number of plaintext bytes; 0 if none are available; negative at end of stream
   */
  int read(SocketChannel channel, ByteBuffer plain) throws IOException {
    int before = plain.position();
    if (early.position() > 0) {
      plain.put(early.flip());
      early.clear();
    }
    while (plain.remaining() >= early.capacity()) {
      int count = unwrap(channel, plain);
      if (count < 0) {
        return plain.position() > before ? plain.position() - before : -1;
      }
      if (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
        handshake(channel);
      }
      if (count == 0) {
        break;
      }
    }
    return plain.position() - before;
  }

  /**
   * Decrypts one TLS record, reading from the socket if the record is incomplete.
   *
   * @return the encrypted size of the record; 0 if it is still incomplete; negative at end of
   *     stream
   */
  private int unwrap(SocketChannel channel, ByteBuffer plain) throws IOException {
    while (true) {
      received.flip();
      SSLEngineResult result = engine.unwrap(received, plain);
      received.compact();
      if (result.getStatus() == Status.CLOSED) {
        return -1;
      }
      if (result.getStatus() == Status.BUFFER_OVERFLOW) {
        throw new IOException("a TLS record exceeds the maximum record size");
      }
      if (result.getStatus() == Status.OK) {
        return result.bytesConsumed();
      }
      int count = channel.read(received);
      if (count <= 0) {
        return count;
      }
    }
  }

  private void wrap(ByteBuffer plain) throws IOException {
    toSend.clear();
    SSLEngineResult result = engine.wrap(plain, toSend);
    toSend.flip();
    if (result.getStatus() != Status.OK) {
      throw new IOException("the server closed the TLS session");
    }
  }

  private boolean flush(SocketChannel channel) throws IOException {
    if (toSend.hasRemaining()) {
      channel.write(toSend);
    }
    return !toSend.hasRemaining();
  }
}
