package aitta.server.support.throttle;

/** Limit for the speed of transfers, which may change over time. Safe for use by many threads. */
@FunctionalInterface
public interface Rate {
  /** Rate allowed now, above 0. */
  long bytesPerSecond();

  /**
   * Number of transfers allowed at once.
   *
   * @param max number without throttling
   */
  default int concurrency(int max) {
    return max;
  }

  /** Reports bytes sent under this rate, for implementations that measure it. */
  default void sent(long bytes) {}
}
