package aitta.server.support.security;

import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * TLS engines for connections between nodes, with certificates on both sides. Any certificate of
 * the peers' authority makes a peer; its name is not checked, since nodes return from other
 * addresses and ports.
 */
final class PeerEngines implements SSLEngineProvider {
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final Supplier<TlsIdentity> identity;
  private final PeerConnections connections;

  /**
   * @param patience time in which whoever connects has to prove that it is a peer
   */
  PeerEngines(Supplier<TlsIdentity> identity, Duration patience) {
    this.identity = identity;
    this.connections = new PeerConnections(patience);
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return known(identity.get().server(true));
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return known(identity.get().client(hostname, port));
  }

  private SSLEngine known(SSLEngine engine) {
    engine.setEnabledProtocols(PROTOCOLS);
    connections.add(engine, System.nanoTime());
    return engine;
  }

  /** Ends connections to those who are no peers, or no longer. Called regularly. */
  void look() {
    connections.look(identity.get(), System.nanoTime());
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
