package aitta.server.cluster.membership;

import aitta.server.support.internals.OutboundConnections;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically closes the connections to unresponsive members and outsiders, so that Artery
 * (Pekko's remote transport) opens new connections.
 *
 * <p>TCP retransmits with an exponential backoff of up to two minutes (RFC 6298, section 5.5).
 * After a one-minute partition, an old connection may therefore stay silent for another minute,
 * whereas a new connection works within seconds.
 *
 * <p>Artery closes only idle connections, and heartbeats keep a connection from becoming idle. This
 * class therefore marks the connection as idle every ten seconds.
 *
 * <p>This class also replaces Artery's handshake timeout, which can quarantine a slow node. That
 * timeout aborts the TCP connection, and Artery mistakes the abort for a failure of its control
 * stream. If the node's response has arrived in the meantime, the node has to restart.
 */
public final class StuckConnections {
  private static final Logger LOG = LoggerFactory.getLogger(StuckConnections.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  /**
   * The interval at which the connections to an unresponsive member are closed. It leaves time for
   * a connection attempt, which takes at most three seconds.
   */
  private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long messages wait for the first handshake with an address. This is Artery's default. */
  private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final Supplier<Set<Address>> unresponsive;
  private final OutboundConnections outbound;
  private final long idleNanos;
  private final Map<Address, Long> silentSince = new HashMap<>(); // System.nanoTime() values
  private final Map<Address, Long> handshakeSince = new HashMap<>();

  StuckConnections(ActorSystem<?> system, Supplier<Set<Address>> unresponsive) {
    this.unresponsive = unresponsive;
    this.outbound = new OutboundConnections(system);
    this.idleNanos = outbound.idleTimeout().toNanos();
  }

  /** Starts closing stuck connections, for as long as the system runs. */
  public static void giveUp(ActorSystem<?> system, Supplier<Set<Address>> unresponsive) {
    StuckConnections connections = new StuckConnections(system, unresponsive);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            CHECK_INTERVAL,
            CHECK_INTERVAL,
            () -> connections.check(System.nanoTime()),
            system.executionContext());
  }

  void check(long nowNanos) {
    try {
      Set<Address> silent = unresponsive.get();
      silentSince.keySet().retainAll(silent);
      silent.forEach(address -> giveUp(address, nowNanos));
      Set<Address> awaited = outbound.awaitingHandshake();
      handshakeSince.keySet().retainAll(awaited);
      awaited.forEach(address -> limitHandshake(address, nowNanos));
    } catch (RuntimeException e) { // An uncaught exception would cancel the periodic task.
      LOG.warn("Cannot close the connections to unresponsive members", e);
    }
  }

  private void limitHandshake(Address address, long nowNanos) {
    if (nowNanos - handshakeSince.computeIfAbsent(address, first -> nowNanos) >= HANDSHAKE_NANOS) {
      handshakeSince.remove(address);
      outbound.abandonHandshake(address);
    }
  }

  private void giveUp(Address address, long nowNanos) {
    long since = silentSince.computeIfAbsent(address, first -> nowNanos);
    // Keep the connection marked as idle for a whole idle timeout. Pekko checks twice in that time,
    // so it cannot miss the idle state.
    if ((nowNanos - since) % ROUND_NANOS < idleNanos) {
      outbound.markIdle(address);
    }
  }
}
