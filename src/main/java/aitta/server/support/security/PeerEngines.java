package aitta.server.support.security;

import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Creates TLS engines with mutual authentication for connections between nodes. Any certificate
 * from a trusted CA authenticates a peer. Host names are not verified, because a node may come back
 * with another address or port.
 */
final class PeerEngines implements SSLEngineProvider {
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final Supplier<TlsIdentity> identity;
  private final PeerConnections connections;

  /**
   * Creates a provider that uses the current TLS identity for each new connection.
   *
   * @param handshakeTimeout how long the remote side may take to complete the TLS handshake
   */
  PeerEngines(Supplier<TlsIdentity> identity, Duration handshakeTimeout) {
    this.identity = identity;
    this.connections = new PeerConnections(handshakeTimeout);
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return tracked(identity.get().server(true));
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return tracked(identity.get().client(hostname, port));
  }

  private SSLEngine tracked(SSLEngine engine) {
    engine.setEnabledProtocols(PROTOCOLS);
    connections.add(engine, System.nanoTime());
    return engine;
  }

  /**
   * Closes connections whose handshake has timed out or whose peer is no longer trusted. Must be
   * called periodically.
   */
  void closeUntrusted() {
    connections.closeUntrusted(identity.get(), System.nanoTime());
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }
}
