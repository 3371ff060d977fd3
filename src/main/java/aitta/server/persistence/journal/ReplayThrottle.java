package aitta.server.persistence.journal;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/**
 * Slows a replay down to the speed of the recovering actor. Pekko's replays have no backpressure,
 * and a journal can be larger than the heap.
 *
 * <p>After each window of bytes, the throttle sends the actor an {@code Identify} message and waits
 * for the reply, which comes only after the actor has processed the preceding events. Pekko's
 * replay filter may buffer a few events, so the bound is approximate.
 */
final class ReplayThrottle {
  private final @Nullable ActorRef recovering;
  private final int windowBytes;
  private final Duration timeout;
  private long bytesInWindow;

  /**
   * Creates a throttle for one replay.
   *
   * @param recovering the recovering actor, or null if it is unknown, in which case the replay is
   *     not throttled
   */
  ReplayThrottle(@Nullable ActorRef recovering, int windowBytes, Duration timeout) {
    this.recovering = recovering;
    this.windowBytes = windowBytes;
    this.timeout = timeout;
  }

  /**
   * Blocks while the recovering actor is more than one window behind. Call this before sending each
   * record.
   *
   * @throws TimeoutException if the actor does not catch up within the timeout
   */
  void beforeSend(int bytes) throws TimeoutException, InterruptedException {
    bytesInWindow += bytes;
    if (recovering == null || bytesInWindow <= windowBytes) {
      return;
    }
    bytesInWindow = bytes;
    try {
      Patterns.ask(recovering, new Identify("replay"), timeout)
          .toCompletableFuture()
          .get(timeout.toMillis() + 1000, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      TimeoutException slow =
          new TimeoutException(recovering + " did not process the replayed events in time");
      slow.initCause(e);
      throw slow;
    }
  }
}
