package aitta.server.support.internals;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Makes Artery close its outbound connections to a node and open new ones. The only public way to
 * do that is to quarantine the node, which cannot be undone. {@code OutboundConnectionsTest} or
 * {@code StuckConnectionsTest} fails if an upgrade breaks this class.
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

  /** Returns the addresses that Artery has contacted without ever completing a handshake. */
  public Set<Address> awaitingHandshake() {
    return CollectionConverters.asJava(transport.remoteAddresses()).stream()
        .filter(
            node -> transport.association(node).associationState().uniqueRemoteAddress().isEmpty())
        .collect(Collectors.toSet());
  }

  /**
   * Closes the connections to a node that is {@link #awaitingHandshake}, and drops the messages
   * that wait for it. The next message starts a new handshake. If the node responds meanwhile,
   * Artery quarantines it only if a system message, such as a remote watch, was dropped.
   */
  public void abandonHandshake(Address node) {
    try {
      // Despite its name, this method only stops the streams, and marks their failure as expected.
      Method stopStreams = Association.class.getDeclaredMethod("abortQuarantined");
      stopStreams.setAccessible(true);
      stopStreams.invoke(transport.association(node));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot stop Artery's streams to " + node, e);
    }
  }
}
