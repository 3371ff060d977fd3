package aitta.server.support.security;

import aitta.server.support.internals.TlsConnection;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the TLS connections between nodes and closes those that must not stay open: connections
 * that do not complete their handshake in time, and those of peers whose secret or certificate was
 * withdrawn. Artery itself keeps each connection until the other side closes it.
 */
final class PeerConnections {
  /** Accepted connections that may be on their way to prove themselves; past it the oldest goes. */
  static final int MOST_UNPROVEN = 64;

  private record Connection(SSLEngine engine, TlsConnection handle, long sinceNanos) {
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
      handle.abort(why);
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

  /** Adds the connection that Artery is opening on this thread. */
  synchronized void add(SSLEngine engine, long nowNanos) {
    Optional<TlsConnection> handle = TlsConnection.beingOpened();
    if (handle.isEmpty()) {
      return;
    }
    sort();
    if (unproven.size() >= MOST_UNPROVEN) {
      unproven.removeFirst().end("too many connections, and this one was silent for longest");
    }
    unproven.addLast(new Connection(engine, handle.get(), nowNanos));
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
}
