package aitta.server.support.internals;

import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.stream.impl.FanIn;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A handle that can close one of Artery's TLS connections. Artery has no handshake timeout and no
 * limit for inbound connections, so without this handle an unauthenticated client could exhaust a
 * node's file descriptors.
 *
 * <p>This class relies on two details of the actor in which Pekko runs each TLS session. The actor
 * requests its {@code SSLEngine} in its constructor, and it closes the connection when one of its
 * input streams fails. {@code PeerPortTest} fails if an upgrade changes either detail.
 */
public final class TlsConnection {
  private final ActorRef tlsActor;

  private TlsConnection(ActorRef tlsActor) {
    this.tlsActor = tlsActor;
  }

  /**
   * Returns the connection for which the calling {@code SSLEngineProvider} is creating an engine.
   *
   * @return empty if no actor is being constructed on this thread
   */
  public static Optional<TlsConnection> beingOpened() {
    return CollectionConverters.asJava(ActorCell.contextStack().get()).stream()
        // Skip the null that Pekko pushes onto this stack while it constructs an actor.
        .filter(Objects::nonNull)
        .findFirst()
        .map(context -> new TlsConnection(context.self()));
  }

  /** Closes the connection asynchronously. Does nothing if it is already closed. */
  public void abort(String reason) {
    tlsActor.tell(new FanIn.OnError(0, new SSLException(reason)), ActorRef.noSender());
  }
}
