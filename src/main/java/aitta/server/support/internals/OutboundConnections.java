package aitta.server.support.internals;

import java.time.Duration;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;

/**
 * Makes Artery close its outbound connections to a node and open new ones. The only public way to
 * do that is to quarantine the node, which cannot be undone.
 *
 * <p>Artery closes connections that have been idle for {@code stop-idle-outbound-after}, so this
 * class backdates their last use. {@code OutboundConnectionsTest} fails if an upgrade breaks that.
 */
public final class OutboundConnections {
  private final ArteryTransport transport;
  private final Duration idleTimeout;

  /** Creates an instance for an actor system, which must use Artery. */
  public OutboundConnections(ClassicActorSystemProvider provider) {
    ExtendedActorSystem system = (ExtendedActorSystem) provider.classicSystem();
    transport = (ArteryTransport) ((RemoteActorRefProvider) system.provider()).transport();
    idleTimeout =
        system
            .settings()
            .config()
            .getDuration("pekko.remote.artery.advanced.stop-idle-outbound-after");
  }

  /**
   * Returns the idle time after which Artery closes a connection. Artery looks for idle connections
   * twice per timeout period.
   */
  public Duration idleTimeout() {
    return idleTimeout;
  }

  /**
   * Makes Artery treat its connections to a node as idle, by backdating their last use. Every
   * handshake that Artery sends updates that time, so call this method repeatedly for the duration
   * of {@link #idleTimeout}.
   */
  public void markIdle(Address node) {
    transport
        .association(node)
        .associationState()
        .lastUsedTimestamp()
        .set(System.nanoTime() - idleTimeout.toNanos());
  }
}
