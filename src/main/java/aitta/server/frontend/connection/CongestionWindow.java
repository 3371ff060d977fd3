package aitta.server.frontend.connection;

import java.time.Duration;

/**
 * Limits the concurrent requests of a node whose clients give up. Such clients reconnect and retry,
 * which can sustain an overload after its cause has ended (Bronson et al., <em>Metastable Failures
 * in Distributed Systems</em>, 2021).
 *
 * <p>A request that succeeds after its client has closed plays the part of a lost packet in TCP
 * (Jacobson, <em>Congestion Avoidance and Control</em>, 1988). The window halves while most
 * successes are wasted in that way, and grows with the others. Requests that are slow but in time,
 * or that wait in vain for a dead owner, do not shrink it.
 *
 * <p>Times are readings of a monotonic clock in nanoseconds. Not thread-safe.
 */
final class CongestionWindow {
  /**
   * The smallest window. It is also the number of requests that make a sample, so neither a few
   * impatient clients nor a node with few requests can shrink the window.
   */
  static final int LEAST = 16;

  /** The window opens fully once it has not shrunk for this long. */
  static final Duration MEMORY = Duration.ofSeconds(2);

  private final int maxSize;
  private double size;
  private int wasted; // the lead of wasted successes over delivered ones
  private long shrunkNanos;

  CongestionWindow(int maxSize) {
    this.maxSize = maxSize;
    this.size = maxSize;
  }

  /** Returns how many requests may run at once. */
  int size(long nowNanos) {
    return nowNanos - shrunkNanos < MEMORY.toNanos() ? (int) size : maxSize;
  }

  boolean isCongested(long nowNanos) {
    return size(nowNanos) < maxSize;
  }

  /** Records a success whose client was still waiting. */
  void onDelivered() {
    wasted = Math.max(0, wasted - 1);
    size = Math.min(maxSize, size + 1.0 / LEAST);
  }

  /** Records a success whose client had given up, with the node's current numbers of requests. */
  void onWasted(int running, int queued, long nowNanos) {
    if (running + queued >= LEAST && ++wasted == LEAST) {
      size = Math.min(maxSize, Math.max(LEAST, Math.min(size(nowNanos), running) / 2));
      shrunkNanos = nowNanos;
      wasted = 0;
    }
  }
}
