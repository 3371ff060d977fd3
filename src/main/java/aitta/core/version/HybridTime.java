package aitta.core.version;

/**
 * Hybrid logical timestamps: 48 bits of wall clock in ms since 1970, then 16 bits that count events
 * within a millisecond or while the clock lags. Kulkarni et al., <em>Logical Physical Clocks</em>,
 * 2014, section 3.
 */
public final class HybridTime {
  private static final int LOGICAL_BITS = 16;

  private HybridTime() {}

  /** First timestamp of a millisecond. */
  public static long ofMillis(long millis) {
    return millis << LOGICAL_BITS;
  }

  public static long millis(long timestamp) {
    return timestamp >>> LOGICAL_BITS;
  }

  /** Next timestamp: above {@code last}, and not before {@code nowMillis}. */
  public static long next(long last, long nowMillis) {
    return Math.max(last + 1, ofMillis(nowMillis));
  }

  /**
   * Advances the clock to a received timestamp. Ignores timestamps more than {@code maxAheadMillis}
   * ahead, so that one broken clock does not spread.
   */
  public static long observe(long last, long received, long nowMillis, long maxAheadMillis) {
    return received > ofMillis(nowMillis + maxAheadMillis) ? last : Math.max(last, received);
  }
}
