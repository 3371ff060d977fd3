package aitta.server.support.throttle;

import java.util.concurrent.TimeUnit;

/**
 * Limits the total speed of all transfers that share a rate: after sending, callers wait before
 * sending more. A changed rate also applies to bytes already sent. Safe for use by many threads.
 */
public final class RateLimiter {
  /** Shortest wait; timers are not more precise. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Longest wait before asking again, as the rate may have changed. */
  static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final double SECOND = TimeUnit.SECONDS.toNanos(1);

  private final Rate rate;
  private double owedBytes;
  private long settledNanos; // time of the last update of owedBytes

  /**
   * @param rate limit, read each time
   * @param startNanos current time of a monotonic clock
   */
  public RateLimiter(Rate rate, long startNanos) {
    this.rate = rate;
    this.settledNanos = startNanos;
  }

  /** Counts bytes that were sent or received. */
  public synchronized void sent(long bytes, long nowNanos) {
    settle(nowNanos);
    owedBytes += bytes;
    rate.sent(bytes);
  }

  /** Time to wait before asking again; 0 if more may be sent now. */
  public synchronized long waitNanos(long nowNanos) {
    settle(nowNanos);
    long wait = Math.round(owedBytes * SECOND / rate.bytesPerSecond());
    return wait > SLACK_NANOS ? Math.min(wait, MAX_WAIT_NANOS) : 0;
  }

  private void settle(long nowNanos) {
    long passed = Math.max(0, nowNanos - settledNanos);
    owedBytes = Math.max(0, owedBytes - passed * (rate.bytesPerSecond() / SECOND));
    settledNanos += passed;
  }
}
