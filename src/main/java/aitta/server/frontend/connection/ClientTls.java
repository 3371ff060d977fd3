package aitta.server.frontend.connection;

import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.util.ByteString;

/**
 * The TLS layer of a client port. The {@link ConnectionGuard} cannot distinguish a handshake from
 * the start of a request, so this layer reports both to the connection.
 */
public final class ClientTls {
  private ClientTls() {}

  /** Returns the layer for one connection. */
  public static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> layer(
      Supplier<SSLEngine> engines, ClientConnection client) {
    Flow<SslTlsInbound, SslTlsInbound, NotUsed> decrypted =
        Flow.fromFunction(input -> {
          if (input instanceof SessionBytes plain && !plain.bytes().isEmpty()) {
            client.onRequestBytes();
          }
          return input;
        });
    return BidiFlow.fromFlows(Flow.of(SslTlsOutbound.class), decrypted)
        .atop(
            TLS.create(
                engines::get, session -> client.onHandshakeFinished(), TLSClosing.eagerClose()));
  }
}
