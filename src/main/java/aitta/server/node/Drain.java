package aitta.server.node;

import aitta.core.ring.Owners;
import aitta.server.cluster.handoff.Decommission;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Phases;
import aitta.server.cluster.peer.SharedContext;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a node into {@link Phase#DRAINING} before it stops or leaves, and gives load balancers and
 * peers time to turn to other nodes. It then waits for the uploads and downloads that have begun by
 * that time. Later ones do not count, so clients that ignore the drain cannot prolong it. This
 * class is thread-safe.
 */
public final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  private final SharedContext shared;
  private final Duration time;
  private final Duration transferTime;
  private ToLongFunction<Duration> transfers = age -> 0;
  private boolean isStopping;
  private long sinceNanos;
  private OptionalLong transfersSinceNanos = OptionalLong.empty(); // when the wait for them began
  private volatile @Nullable String awaited;

  public Drain(SharedContext shared, Duration time, Duration transferTime) {
    this.shared = shared;
    this.time = time;
    this.transferTime = transferTime;
  }

  /** Sets the function that counts the transfers of at least a given age that make progress. */
  synchronized void waitFor(ToLongFunction<Duration> transfers) {
    this.transfers = transfers;
  }

  /** Begins the drain for a stop, which cannot be cancelled. Idempotent. */
  public synchronized void begin() {
    isStopping = true;
    followRing();
  }

  /** Begins the drain once a leaving node owns no range, and ends it if the leave is cancelled. */
  public synchronized void followRing() {
    Phases phases = shared.peers().phases();
    if (phases.own() != Phase.DRAINING) {
      sinceNanos = shared.clock().nanos();
      transfersSinceNanos = OptionalLong.empty();
      awaited = null;
    }
    phases.setOwn(
        Phase.DRAINING,
        isStopping || Decommission.isDecommissioned(shared.owners().ring(), shared.self()));
  }

  /** Returns whether the node may stop. Call this method repeatedly until it returns true. */
  public synchronized boolean isOver() {
    boolean isFirst = transfersSinceNanos.isEmpty();
    if (isFirst && !haveClientsMoved()) {
      return false;
    }
    long now = shared.clock().nanos();
    long since = transfersSinceNanos.orElse(now);
    transfersSinceNanos = OptionalLong.of(since);
    Duration waited = Duration.ofNanos(now - since);
    long count = transfers.applyAsLong(waited);
    if (count == 0) {
      awaited = null;
      return true;
    } else if (waited.compareTo(transferTime) >= 0) {
      LOG.warn(
          "Stopping although {} transfers are unfinished. To wait longer, raise AITTA_DRAIN_TRANSFER_TIME.",
          count);
      awaited = null;
      return true;
    } else if (isFirst) {
      awaited = "waits up to %d s for %d transfers".formatted(transferTime.toSeconds(), count);
    }
    return false;
  }

  /** Describes the wait for transfers as it began, or returns null outside that wait. */
  @Nullable String awaitedTransfers() {
    return awaited;
  }

  /** Returns whether the time is up, or no other node could take the clients. */
  private boolean haveClientsMoved() {
    Phases phases = shared.peers().phases();
    Owners owners = shared.owners();
    return phases.own() == Phase.DRAINING
        && (shared.clock().nanos() - sinceNanos >= time.toNanos()
            || owners.otherMembers().stream()
                .noneMatch(node -> owners.isReachable(node) && phases.of(node) != Phase.DRAINING));
  }
}
