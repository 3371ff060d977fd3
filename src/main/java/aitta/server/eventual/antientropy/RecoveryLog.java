package aitta.server.eventual.antientropy;

import org.slf4j.Logger;

/** Logs how many of a node's replicas have caught up. Used by one thread. */
final class RecoveryLog {
  private static final long INTERVAL_MILLIS = 10_000;

  private final Logger log;
  private boolean allCaughtUp;
  private boolean isLogged;
  private long loggedMillis;
  private long keys;

  /**
   * @param nowMillis monotonic time, as in {@link #note}
   */
  RecoveryLog(Logger log, long nowMillis) {
    this.log = log;
    this.loggedMillis = nowMillis;
  }

  /** Counts keys that an exchange repaired. */
  void exchanged(long count) {
    keys += count;
  }

  /**
   * Takes the present numbers, and logs them from time to time.
   *
   * @return whether all replicas have come to be caught up since the last call
   */
  boolean note(int ranges, int caughtUp, int unverified, int catchingUp, long nowMillis) {
    if (caughtUp == ranges) {
      if (isLogged) {
        log.info("All {} replicas have caught up; exchanges repaired {} keys", ranges, keys);
      }
      boolean news = !allCaughtUp;
      allCaughtUp = true;
      isLogged = false;
      keys = 0;
      return news;
    }
    if (allCaughtUp) {
      allCaughtUp = false;
      loggedMillis = nowMillis;
    }
    if (catchingUp > 0 && !isLogged || nowMillis - loggedMillis >= INTERVAL_MILLIS) {
      log.info(
          "{} of {} replicas have caught up; {} wait for other owners to verify them, {} are catching"
              + " up; exchanges repaired {} keys so far",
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
