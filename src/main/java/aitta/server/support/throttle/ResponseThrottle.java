package aitta.server.support.throttle;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Throttles responses to nodes that fetch data from this node for handoff or repair. A response is
 * delayed by at most one second, so that the requesting node does not time out. This class is
 * thread-safe.
 */
public final class ResponseThrottle {
  private final RateLimiter limiter;
  private final LongSupplier nanos;
  private final BiConsumer<Duration, Runnable> later;

  /**
   * Creates a throttle that limits responses to the given rate.
   *
   * @param nanos a monotonic clock
   * @param later schedules a task to run after a delay
   */
  public ResponseThrottle(Rate rate, LongSupplier nanos, BiConsumer<Duration, Runnable> later) {
    this.limiter = new RateLimiter(rate, nanos.getAsLong());
    this.nanos = nanos;
    this.later = later;
  }

  /**
   * Runs the task that sends a response, after a delay if earlier responses have exceeded the rate.
   */
  public void respond(Runnable sendResponse) {
    long wait = limiter.waitNanos(nanos.getAsLong());
    if (wait == 0) {
      sendResponse.run();
    } else {
      later.accept(Duration.ofNanos(wait), sendResponse);
    }
  }

  /** Counts the size of a response against the rate limit. */
  public void sent(long bytes) {
    limiter.sent(bytes, nanos.getAsLong());
  }
}
