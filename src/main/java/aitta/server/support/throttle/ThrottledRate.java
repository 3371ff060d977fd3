package aitta.server.support.throttle;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Rate for transfers that adapts to requests: falls by a factor when they wait, grows by small
 * steps when they do not, like a TCP window. Safe for use by many threads.
 */
final class ThrottledRate {
  /** Lowest rate under any load, unless the setting is lower. */
  static final long FLOOR = 1L << 20;

  private static final double SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final double FALL = 0.7;
  private static final double GROWTH = 1.0 / 16;
  private static final int THROTTLED_PART = 4;
  private static final double MIN_STEP = FLOOR / 8.0;

  private final LongSupplier setting;
  private double allowed = FLOOR; // until the first sample
  private long sent; // since the last sample

  /**
   * @param setting highest rate in bytes per second, read each time
   */
  ThrottledRate(LongSupplier setting) {
    this.setting = setting;
  }

  /** Rate allowed now, between the floor and the setting. */
  synchronized long bytesPerSecond() {
    return Math.min(setting.getAsLong(), (long) Math.max(FLOOR, allowed));
  }

  /**
   * Number of transfers allowed at once: fewer while throttled, since each is a burst of work, but
   * at least one.
   */
  synchronized int concurrency(int max) {
    return bytesPerSecond() < setting.getAsLong() ? Math.max(1, max / THROTTLED_PART) : max;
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
    } else if (sample.isCrowded()) {
      // Start from the actual rate: lowering an unused allowance would change nothing.
      allowed = Math.max(FLOOR, FALL * Math.min(bytesPerSecond(), actual));
    } else if (actual * 2 >= bytesPerSecond()) {
      allowed = bytesPerSecond() + Math.max(MIN_STEP, GROWTH * bytesPerSecond());
    }
  }

  /**
   * Measurement of how long a node's requests wait, over a short time.
   *
   * @param nanos length of the measurement
   * @param requests number of requests during it
   * @param probes empty tasks given to the threads that serve requests
   * @param late probes that had to wait
   */
  public record LoadSample(long nanos, long requests, int probes, int late) {
    /** Fewest probes for a valid result, since the measurement itself may have been delayed. */
    private static final int MIN_PROBES = 4;

    /**
     * Share of late probes that shows a crowded node. A single pause of the process causes less.
     */
    private static final double CROWDED = 0.25;

    /** Whether there were no requests. */
    boolean isQuiet() {
      return requests == 0;
    }

    /** Share of the probes that had to wait. */
    double lateShare() {
      return probes < MIN_PROBES ? 0 : (double) late / probes;
    }

    /** Whether requests had to wait. */
    boolean isCrowded() {
      return lateShare() >= CROWDED;
    }
  }
}
