package aitta.server.support.throttle;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Throttles answers to nodes that fill or repair their replicas from this one. Delays each answer
 * by at most a second, so that the other node does not give up. Safe for use by many threads.
 */
public final class ServedTransfers {
  private final RateLimiter limiter;
  private final LongSupplier nanos;
  private final BiConsumer<Duration, Runnable> later;

  /**
   * @param nanos monotonic clock
   * @param later runs a task after a delay
   */
  public ServedTransfers(Rate rate, LongSupplier nanos, BiConsumer<Duration, Runnable> later) {
    this.limiter = new RateLimiter(rate, nanos.getAsLong());
    this.nanos = nanos;
    this.later = later;
  }

  /** Runs {@code answer} now or after a delay. */
  public void answer(Runnable answer) {
    long wait = limiter.waitNanos(nanos.getAsLong());
    if (wait == 0) {
      answer.run();
    } else {
      later.accept(Duration.ofNanos(wait), answer);
    }
  }

  /** Counts the size of an answer. */
  public void sent(long bytes) {
    limiter.sent(bytes, nanos.getAsLong());
  }
}
