package aitta.server.support.throttle;

import java.util.concurrent.TimeUnit;

/**
 * Limits the combined bandwidth of all transfers that share a {@link Rate}. Callers report the
 * bytes that they have sent, and wait before they send more. If the rate changes, the remaining
 * wait is recomputed at the new rate. This class is thread-safe.
 */
public final class RateLimiter {
  /** Waits up to this length are skipped, because timers are not precise enough for them. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * The longest wait that {@link #waitNanos} returns. Callers then check again, because the rate
   * may have changed.
   */
  static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A transfer takes at least this many steps per second, which keeps its bursts short. */
  public static final int BURSTS_PER_SECOND = 8;

  private static final double SECOND = TimeUnit.SECONDS.toNanos(1);

  private final Rate rate;
  private double owedBytes;
  private long settledNanos; // The time at which owedBytes was last updated.

  /**
   * Creates a limiter that allows sending immediately.
   *
   * @param rate the limit, which is read on every call
   * @param startNanos the current time of a monotonic clock
   */
  public RateLimiter(Rate rate, long startNanos) {
    this.rate = rate;
    this.settledNanos = startNanos;
  }

  /** Records bytes that were sent or received. */
  public synchronized void sent(long bytes, long nowNanos) {
    settle(nowNanos);
    owedBytes += bytes;
    rate.sent(bytes);
  }

  /** Returns the size of the pieces in which a transfer should proceed. */
  public long burstBytes() {
    return rate.bytesPerSecond() / BURSTS_PER_SECOND;
  }

  /** Returns the current limit. */
  public long bytesPerSecond() {
    return rate.bytesPerSecond();
  }

  /**
   * Returns how long the caller must wait before it calls this method again, or 0 if it may send
   * more now.
   */
  public long waitNanos(long nowNanos) {
    return waitNanos(0, nowNanos);
  }

  /**
   * Like {@link #waitNanos(long)}, but lets the caller run ahead of the rate by a number of bytes.
   * A caller that fetches data needs such a lead, or its round trips would add to its waits.
   */
  public synchronized long waitNanos(long leadBytes, long nowNanos) {
    settle(nowNanos);
    long wait = Math.round((owedBytes - leadBytes) * SECOND / rate.bytesPerSecond());
    return wait > SLACK_NANOS ? Math.min(wait, MAX_WAIT_NANOS) : 0;
  }

  private void settle(long nowNanos) {
    long passed = Math.max(0, nowNanos - settledNanos);
    owedBytes = Math.max(0, owedBytes - passed * (rate.bytesPerSecond() / SECOND));
    settledNanos += passed;
  }
}
