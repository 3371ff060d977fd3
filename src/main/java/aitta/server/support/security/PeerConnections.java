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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the TLS connections between nodes and closes those that must not stay open: connections
 * that do not complete their handshake in time, and those of peers whose secret or certificate was
 * withdrawn. Artery itself keeps each connection until the other side closes it.
 */
final class PeerConnections {
  /**
   * The maximum number of connections with a pending handshake. When a new connection would exceed
   * this limit, the oldest pending connection is closed.
   */
  static final int MAX_PENDING_HANDSHAKES = 64;

  private record Connection(SSLEngine engine, TlsConnection handle, long sinceNanos) {
    boolean isClosed() {
      return engine.isInboundDone() || engine.isOutboundDone();
    }

    /**
     * Returns the remote side's certificate chain, or null if the handshake has not authenticated
     * it yet.
     */
    Certificate @Nullable [] peerCertificates() {
      try {
        return engine.getSession().getPeerCertificates();
      } catch (SSLPeerUnverifiedException e) {
        return null;
      }
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final long handshakeTimeoutNanos;
  private long lastWarningNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;
  private final Deque<Connection> pending = new ArrayDeque<>();

  /**
   * The connections that have completed their TLS handshake. Each maps to the credentials
   * (certificate and trusted CAs) against which {@link #closeUntrusted} last verified the peer, or
   * to null before the first verification. A peer is verified again only after this node has
   * reloaded its credentials.
   */
  private final Map<Connection, TlsIdentity> authenticated = new LinkedHashMap<>();

  /**
   * Creates an empty tracker.
   *
   * @param handshakeTimeout how long the remote side may take to complete the TLS handshake
   */
  PeerConnections(Duration handshakeTimeout) {
    this.handshakeTimeoutNanos = handshakeTimeout.toNanos();
  }

  /** Adds the connection that Artery is opening on this thread. */
  synchronized void add(SSLEngine engine, long nowNanos) {
    Optional<TlsConnection> handle = TlsConnection.beingOpened();
    if (handle.isEmpty()) {
      return;
    }
    updateStates();
    if (pending.size() >= MAX_PENDING_HANDSHAKES) {
      pending.removeFirst().handle().abort("too many pending TLS handshakes; closing the oldest");
    }
    pending.addLast(new Connection(engine, handle.get(), nowNanos));
  }

  /**
   * Closes connections whose handshake has timed out, and connections of peers that {@code
   * identity} no longer trusts.
   */
  synchronized void closeUntrusted(TlsIdentity identity, long nowNanos) {
    updateStates();
    while (!pending.isEmpty()
        && nowNanos - pending.getFirst().sinceNanos() > handshakeTimeoutNanos) {
      pending.removeFirst().handle().abort("the TLS handshake timed out");
    }
    for (Iterator<Map.Entry<Connection, TlsIdentity>> all = authenticated.entrySet().iterator();
        all.hasNext(); ) {
      Map.Entry<Connection, TlsIdentity> one = all.next();
      Certificate[] chain = one.getKey().peerCertificates();
      if (one.getValue() == identity || chain != null && identity.hasAuthorityOf(chain)) {
        one.setValue(identity);
      } else {
        one.getKey().handle().abort("the peer's certificate is no longer trusted");
        all.remove();
      }
    }
  }

  private void updateStates() {
    authenticated.keySet().removeIf(Connection::isClosed);
    for (Iterator<Connection> all = pending.iterator(); all.hasNext(); ) {
      Connection one = all.next();
      if (one.isClosed()) {
        all.remove();
        logFailedHandshake(one.engine());
      } else if (one.peerCertificates() != null) {
        authenticated.put(one, null);
        all.remove();
      }
    }
  }

  /**
   * Logs a failed outbound handshake at most once per minute. Otherwise a node with the wrong
   * secret would wait to join without any explanation.
   */
  private void logFailedHandshake(SSLEngine engine) {
    if (engine.getUseClientMode()
        && System.nanoTime() - lastWarningNanos > WARNING_INTERVAL_NANOS) {
      lastWarningNanos = System.nanoTime();
      LOG.warn(
          "TLS handshake with {}:{} failed. Both nodes need the same AITTA_SECRET_FILE, or"
              + " certificates from the same CA. Ignore this warning if that node was stopping.",
          engine.getPeerHost(),
          engine.getPeerPort());
    }
  }
}
