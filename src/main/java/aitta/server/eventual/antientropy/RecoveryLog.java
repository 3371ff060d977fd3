package aitta.server.eventual.antientropy;

import org.slf4j.Logger;

/** Logs how many of this node's replicas have caught up. Not thread-safe. */
final class RecoveryLog {
  private static final long INTERVAL_MILLIS = 10_000;

  private final Logger log;
  private boolean allCaughtUp;
  private boolean isLogged;
  private long loggedMillis;
  private long keys;

  /**
   * Creates the progress log.
   *
   * @param nowMillis monotonic time, on the same clock as in {@link #note}
   */
  RecoveryLog(Logger log, long nowMillis) {
    this.log = log;
    this.loggedMillis = nowMillis;
  }

  /** Adds to the number of repaired keys that the next log line reports. */
  void exchanged(long count) {
    keys += count;
  }

  /**
   * Records how many replicas are in each recovery state, and logs the counts periodically.
   *
   * @return true if all replicas are caught up now, but were not at the previous call
   */
  boolean note(int ranges, int caughtUp, int unverified, int catchingUp, long nowMillis) {
    if (caughtUp == ranges) {
      if (isLogged) {
        log.info("All {} replicas have caught up; anti-entropy repaired {} keys", ranges, keys);
      }
      boolean hasJustCaughtUp = !allCaughtUp;
      allCaughtUp = true;
      isLogged = false;
      keys = 0;
      return hasJustCaughtUp;
    }
    if (allCaughtUp) {
      allCaughtUp = false;
      loggedMillis = nowMillis;
    }
    if (catchingUp > 0 && !isLogged || nowMillis - loggedMillis >= INTERVAL_MILLIS) {
      log.info(
          "{} of {} replicas have caught up; {} wait for other owners to verify them, {} are catching"
              + " up; anti-entropy has repaired {} keys so far",
          caughtUp,
          ranges,
          unverified,
          catchingUp,
          keys);
      isLogged = true;
      loggedMillis = nowMillis;
    }
    return false;
  }
}
