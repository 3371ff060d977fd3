package aitta.server.eventual.replica;

import aitta.server.cluster.engine.Retention;
import java.util.concurrent.TimeUnit;

/**
 * Decides which rounds of tombstone garbage collection a replica keeps, so that a backup or a
 * lagging owner can fetch them. The kept rounds are consecutive and end with the last one. Not
 * thread-safe.
 *
 * <p>A round is kept for one to two retention periods, and in any case until the continuous backup
 * has saved it. A restart begins a new period, because the other owners may have been restored from
 * older disk snapshots at the same time.
 */
final class KeptRounds {
  private final Retention retention;
  private long oldest;
  private long periodStartNanos;
  private long lastBeforePeriod;

  KeptRounds(Retention retention, long oldest, long last, long nowNanos) {
    this.retention = retention;
    this.oldest = oldest;
    this.lastBeforePeriod = last;
    this.periodStartNanos = nowNanos;
  }

  /** Returns the number from which rounds are kept, or 0 if the replica has never kept one. */
  long oldest() {
    return oldest;
  }

  void applied(long number) {
    if (oldest == 0) {
      oldest = number;
    }
  }

  void dropUpTo(long number) {
    if (oldest != 0) {
      oldest = Math.max(oldest, number + 1);
    }
  }

  /** Drops the rounds that have been kept for long enough, and returns whether there were any. */
  boolean dropExpired(int range, long last, long nowNanos) {
    long before = oldest;
    if (TimeUnit.NANOSECONDS.toMillis(nowNanos - periodStartNanos) >= retention.ofRoundsMillis()) {
      dropUpTo(Math.min(lastBeforePeriod, retention.backedUpRound().applyAsLong(range)));
      lastBeforePeriod = last;
      periodStartNanos = nowNanos;
    }
    return oldest != before;
  }
}
