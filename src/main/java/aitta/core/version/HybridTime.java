package aitta.core.version;

/**
 * Operations on hybrid logical timestamps. The upper 48 bits are the wall-clock time in ms since
 * 1970. The lower 16 bits count events within one millisecond, or while the wall clock lags behind.
 * Kulkarni et al., <em>Logical Physical Clocks</em>, 2014, section 3.
 */
public final class HybridTime {
  private static final int LOGICAL_BITS = 16;

  private HybridTime() {}

  /** Returns the lowest timestamp of the given millisecond. */
  public static long ofMillis(long millis) {
    return millis << LOGICAL_BITS;
  }

  public static long millis(long timestamp) {
    return timestamp >>> LOGICAL_BITS;
  }

  /**
   * Returns the next timestamp, which is greater than {@code last} and not earlier than {@code
   * nowMillis}.
   */
  public static long next(long last, long nowMillis) {
    return Math.max(last + 1, ofMillis(nowMillis));
  }

  /**
   * Returns the clock value after receiving a timestamp from another node. A timestamp more than
   * {@code maxAheadMillis} in the future is ignored, so that one broken clock does not affect other
   * nodes.
   */
  public static long observe(long last, long received, long nowMillis, long maxAheadMillis) {
    return received > ofMillis(nowMillis + maxAheadMillis) ? last : Math.max(last, received);
  }
}
