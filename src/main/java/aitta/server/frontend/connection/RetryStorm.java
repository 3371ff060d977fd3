package aitta.server.frontend.connection;

import java.util.concurrent.TimeUnit;

/**
 * Detects a retry storm: an overload in which clients give up on queued requests and reconnect.
 * Such clients rarely send their timeout, so this class estimates it from how long they waited. All
 * times are nanoseconds of one monotonic clock. This class is not thread-safe.
 */
final class RetryStorm {
  /** A storm requires more than one abandoned request per this many admitted ones. */
  static final int ADMITTED_PER_ABANDONED = 16;

  /** A storm begins when this many requests beyond that ratio have been abandoned. */
  static final int EVIDENCE = 16;

  /** How long a storm lasts without new evidence. */
  static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A storm is forgotten once no request has been queued for this long. */
  static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long MAX_GUESS_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_PRESSURE = EVIDENCE * ADMITTED_PER_ABANDONED;

  /** A longer wait than estimated changes the estimated timeout by one part in this many. */
  private static final int RISE = 8;

  /**
   * A shorter wait changes it by only one part in this many, because the request may have spent the
   * rest of its timeout unseen, in the operating system's accept queue.
   */
  private static final int FALL = 512;

  /** Fewer concurrent requests would share too few messages and fsyncs. */
  static final int MIN_CEILING = 32;

  // The changes of the ceiling per fast and per slow request. It settles where between a ninth
  // and a quarter of the requests are slow.
  private static final double CEILING_GROWTH = 1.0 / 8;
  private static final double CEILING_DECLINE = 1.0 / 3;

  private int pressure;
  private boolean hasBegun;
  private long evidenceNanos;
  private long queuedNanos;
  private long clientTimeoutNanos;
  private double ceiling = Integer.MAX_VALUE;

  /** Returns whether there has been a storm since the queue was last calm. */
  boolean hasBegun() {
    return hasBegun;
  }

  boolean isActive(long nowNanos) {
    return hasBegun && nowNanos - evidenceNanos < HOLD_NANOS && nowNanos - queuedNanos < CALM_NANOS;
  }

  /** Returns how long the clients that give up wait. It is valid only during a storm. */
  long clientTimeoutNanos() {
    return clientTimeoutNanos;
  }

  /**
   * Returns how many requests may run at once so that they finish before their clients give up. The
   * dispatcher delay does not show this if the bottleneck is another node, such as a Raft leader.
   */
  int ceiling() {
    return (int) ceiling;
  }

  /**
   * Records that a request is waiting.
   *
   * @param wasEmpty whether the queue has been empty since the previous call. Otherwise a long gap
   *     was a pause of this process, not a calm period
   */
  void onQueued(long nowNanos, boolean wasEmpty) {
    if (wasEmpty && nowNanos - queuedNanos >= CALM_NANOS) {
      pressure = 0;
      hasBegun = false;
      ceiling = Integer.MAX_VALUE;
    }
    queuedNanos = nowNanos;
  }

  void onAdmitted() {
    pressure = Math.max(0, pressure - 1);
  }

  /** Records that a client has given up after {@code ageNanos}, mostly spent in the queue. */
  void onAbandoned(long ageNanos, long nowNanos) {
    long observed = Math.max(ageNanos, ClientConnection.AT_ONCE.toNanos());
    int smoothing = observed > clientTimeoutNanos ? RISE : FALL;
    clientTimeoutNanos += (observed - clientTimeoutNanos) / (hasEstimate() ? smoothing : 1);
    addEvidence(nowNanos);
  }

  /**
   * Records that a client has given up before its connection was accepted. Only an upper bound of
   * its wait is known, which serves as the first estimate of the timeout.
   */
  void onAbandonedUnseen(long maxAgeNanos, long nowNanos) {
    if (!hasEstimate()) {
      clientTimeoutNanos = Math.min(maxAgeNanos, MAX_GUESS_NANOS);
    }
    addEvidence(nowNanos);
  }

  private boolean hasEstimate() {
    return pressure > 0 || hasBegun;
  }

  private void addEvidence(long nowNanos) {
    pressure = Math.min(MAX_PRESSURE, pressure + ADMITTED_PER_ABANDONED);
    if (pressure == MAX_PRESSURE) {
      hasBegun = true;
      evidenceNanos = nowNanos;
    }
  }

  /**
   * Records that a request has finished.
   *
   * @param runNanos the time since its admission
   * @param running the number of requests that are still running
   */
  void onFinished(long runNanos, int running, long nowNanos) {
    if (isActive(nowNanos) && runNanos > clientTimeoutNanos / 3) {
      // A request that took half of the timeout is not replaced at all.
      double decline = runNanos > clientTimeoutNanos / 2 ? 1 : CEILING_DECLINE;
      ceiling = Math.max(MIN_CEILING, Math.min(ceiling, running + 1) - decline);
    } else {
      ceiling += isActive(nowNanos) ? CEILING_GROWTH : 1;
    }
  }
}
