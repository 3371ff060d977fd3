package aitta.server.support.security;

import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.stream.impl.FanIn;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Connections between nodes; ends those that should not stay open. Pekko keeps each until its other
 * end closes it, so that anybody could hold a node's memory and file descriptors by connecting and
 * saying nothing, and a peer whose secret was withdrawn would stay one.
 *
 * <p>Pekko has no setting for this. Its actor for a TLS connection asks for an engine while it is
 * made, which tells whose engine it is, and ends the connection once it hears that the other end
 * has failed. That relies on internals of Pekko 1.7; {@code PeerPortTest} shows whether it still
 * works.
 */
final class PeerConnections {
  /** Accepted connections that may be on their way to prove themselves; past it the oldest goes. */
  static final int MOST_UNPROVEN = 64;

  private record Connection(SSLEngine engine, ActorRef actor, long sinceNanos) {
    boolean isOver() {
      return engine.isInboundDone() || engine.isOutboundDone();
    }

    /** Chain of the other end; null until it has proved that it is a peer. */
    Certificate[] proof() {
      try {
        return engine.getSession().getPeerCertificates();
      } catch (SSLPeerUnverifiedException e) {
        return null;
      }
    }

    void end(String why) {
      actor.tell(new FanIn.OnError(0, new SSLException(why)), ActorRef.noSender());
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);
  private static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final long patienceNanos;
  private long toldNanos = System.nanoTime() - AGAIN_NANOS;
  private final Deque<Connection> unproven = new ArrayDeque<>();

  /** With the identity that each was last checked against. */
  private final Map<Connection, TlsIdentity> proven = new LinkedHashMap<>();

  /**
   * @param patience time in which the other end has to prove that it is a peer
   */
  PeerConnections(Duration patience) {
    this.patienceNanos = patience.toNanos();
  }

  /** Adds the connection whose actor is being made on this thread. */
  synchronized void add(SSLEngine engine, long nowNanos) {
    Optional<ActorRef> actor = actorBeingMade();
    if (actor.isEmpty()) {
      return;
    }
    sort();
    if (unproven.size() >= MOST_UNPROVEN) {
      unproven.removeFirst().end("too many connections, and this one was silent for longest");
    }
    unproven.addLast(new Connection(engine, actor.get(), nowNanos));
  }

  /**
   * Ends connections that took too long to prove themselves, and those of peers that {@code
   * identity} no longer trusts.
   */
  synchronized void look(TlsIdentity identity, long nowNanos) {
    sort();
    while (!unproven.isEmpty() && nowNanos - unproven.getFirst().sinceNanos() > patienceNanos) {
      unproven.removeFirst().end("the other end did not prove in time that it is a peer");
    }
    for (Iterator<Map.Entry<Connection, TlsIdentity>> all = proven.entrySet().iterator();
        all.hasNext(); ) {
      Map.Entry<Connection, TlsIdentity> one = all.next();
      if (one.getValue() == identity || identity.hasAuthorityOf(one.getKey().proof())) {
        one.setValue(identity);
      } else {
        one.getKey().end("its certificate makes nobody a peer any more");
        all.remove();
      }
    }
  }

  private void sort() {
    proven.keySet().removeIf(Connection::isOver);
    for (Iterator<Connection> all = unproven.iterator(); all.hasNext(); ) {
      Connection one = all.next();
      if (one.isOver()) {
        all.remove();
        tellOfRefusal(one.engine());
      } else if (one.proof() != null) {
        proven.put(one, null);
        all.remove();
      }
    }
  }

  /** An operator who starts a node with another secret would otherwise see it wait for ever. */
  private void tellOfRefusal(SSLEngine engine) {
    if (engine.getUseClientMode() && System.nanoTime() - toldNanos > AGAIN_NANOS) {
      toldNanos = System.nanoTime();
      LOG.warn(
          "{}:{} and this node do not take each other for peers: both need AITTA_SECRET_FILE with a"
              + " secret in common, or else AITTA_TLS_CERT of a common authority",
          engine.getPeerHost(),
          engine.getPeerPort());
    }
  }

  /**
   * Empty where no actor is being made; Pekko's stack has a null above one whose context is taken.
   */
  private static Optional<ActorRef> actorBeingMade() {
    return CollectionConverters.asJava(ActorCell.contextStack().get()).stream()
        .filter(Objects::nonNull)
        .findFirst()
        .map(ActorContext::self);
  }
}
