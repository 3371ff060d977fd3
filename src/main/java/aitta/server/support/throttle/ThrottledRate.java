package aitta.server.support.throttle;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A bandwidth limit for background transfers that adapts to the request load, like TCP's congestion
 * window. It drops by a factor when requests are delayed, and otherwise grows in small steps. This
 * class is thread-safe.
 */
final class ThrottledRate {
  /**
   * The minimum rate in bytes per second under any load, unless the configured maximum is lower.
   */
  static final long FLOOR = 1L << 20;

  /**
   * Load reduces the configured rate by at most this factor. Transfers restore redundancy, so they
   * must finish in a predictable time even on a node that is always busy.
   */
  private static final int MAX_REDUCTION = 4;

  private static final double SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final double DECREASE_FACTOR = 0.7;
  private static final double GROWTH = 1.0 / 16;
  private static final int THROTTLED_CONCURRENCY_DIVISOR = 4;
  private static final double MIN_STEP = FLOOR / 8.0;

  private final LongSupplier setting;
  private double allowed = FLOOR; // The rate starts at the floor until the first sample arrives.
  private long sent; // Bytes sent since the last sample.

  /**
   * Creates a rate that starts at the floor.
   *
   * @param setting supplies the configured maximum in bytes per second, which may change at runtime
   */
  ThrottledRate(LongSupplier setting) {
    this.setting = setting;
  }

  /** Returns the current limit, which is between {@link #FLOOR} and the configured maximum. */
  synchronized long bytesPerSecond() {
    long max = setting.getAsLong();
    long min = Math.max(FLOOR, max / MAX_REDUCTION);
    return Math.min(max, Math.max(min, (long) allowed));
  }

  /**
   * Returns how many transfers may run concurrently, which is at least one. Fewer are allowed while
   * the rate is throttled, because each transfer causes a burst of work.
   */
  synchronized int concurrency(int max) {
    return bytesPerSecond() < setting.getAsLong()
        ? Math.max(1, max / THROTTLED_CONCURRENCY_DIVISOR)
        : max;
  }

  synchronized void sent(long bytes) {
    sent += bytes;
  }

  /** Adapts the rate to the latest sample. */
  synchronized void update(LoadSample sample) {
    double actual = sent * SECOND / Math.max(1, sample.nanos());
    sent = 0;
    if (sample.isQuiet()) {
      allowed = setting.getAsLong();
    } else if (sample.isOverloaded()) {
      // Reduce the limit relative to the measured throughput. Lowering a limit that transfers do
      // not reach would have no effect.
      allowed = Math.max(FLOOR, DECREASE_FACTOR * Math.min(bytesPerSecond(), actual));
    } else if (actual * 2 >= bytesPerSecond()) {
      allowed = bytesPerSecond() + Math.max(MIN_STEP, GROWTH * bytesPerSecond());
    }
  }

  /**
   * A measurement of the node's queueing delay over a short period.
   *
   * @param nanos the length of the period
   * @param requests the number of requests during the period
   * @param probes the number of empty tasks submitted to the executors that serve requests
   * @param late the number of those tasks that were delayed
   */
  public record LoadSample(long nanos, long requests, int probes, int late) {
    /**
     * A sample with fewer probes is ignored, because the measurement itself may have been delayed.
     */
    private static final int MIN_PROBES = 4;

    /**
     * The node counts as overloaded when at least this fraction of the probes is late. A single
     * pause of the process delays too few probes to reach this threshold.
     */
    private static final double OVERLOAD_THRESHOLD = 0.25;

    /** Returns whether the node received no requests during the sample. */
    boolean isQuiet() {
      return requests == 0;
    }

    /** Returns the fraction of probes that were late, or 0 if there were too few probes. */
    double lateShare() {
      return probes < MIN_PROBES ? 0 : (double) late / probes;
    }

    /** Returns whether enough probes were late that transfers should slow down. */
    boolean isOverloaded() {
      return lateShare() >= OVERLOAD_THRESHOLD;
    }
  }
}
