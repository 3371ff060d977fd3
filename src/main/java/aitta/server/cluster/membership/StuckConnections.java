package aitta.server.cluster.membership;

import aitta.server.support.internals.OutboundConnections;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections to members that do not answer, so that new ones are tried all the time.
 *
 * <p>TCP sends lost data again after a time that doubles with each attempt, up to two minutes (RFC
 * 6298, section 5.5). So after a partition of a minute, an old connection may stay silent for
 * another minute, while a new one works within seconds.
 *
 * <p>Heartbeats keep Artery from regarding such a connection as idle, so this class marks it as
 * idle every ten seconds.
 */
public final class StuckConnections {
  private static final Logger LOG = LoggerFactory.getLogger(StuckConnections.class);
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(200);

  /**
   * Time between two closings of the connections to one member. An attempt to connect takes three
   * seconds at most.
   */
  private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Cluster cluster;
  private final OutboundConnections outbound;
  private final long idleNanos;
  private final Map<Address, Long> silentSince = new HashMap<>(); // ns

  private StuckConnections(ActorSystem<?> system) {
    this.cluster = Cluster.get(system);
    this.outbound = new OutboundConnections(system);
    this.idleNanos = outbound.idleTimeout().toNanos();
  }

  /** Starts closing stuck connections, for as long as the system runs. */
  public static void giveUp(ActorSystem<?> system) {
    StuckConnections connections = new StuckConnections(system);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            LOOK_INTERVAL, LOOK_INTERVAL, connections::look, system.executionContext());
  }

  private void look() {
    try {
      Set<Address> silent = new HashSet<>();
      for (Member member : cluster.state().getMembers()) {
        if (!cluster.failureDetector().isAvailable(member.address())) {
          silent.add(member.address());
        }
      }
      silentSince.keySet().retainAll(silent);
      silent.forEach(address -> giveUp(address, System.nanoTime()));
    } catch (RuntimeException e) { // an exception would end the schedule
      LOG.warn("Cannot close connections to members that do not answer", e);
    }
  }

  private void giveUp(Address address, long nowNanos) {
    long since = silentSince.computeIfAbsent(address, first -> nowNanos);
    if ((nowNanos - since) % ROUND_NANOS < idleNanos) { // Pekko checks twice in that time
      outbound.markIdle(address);
    }
  }
}
