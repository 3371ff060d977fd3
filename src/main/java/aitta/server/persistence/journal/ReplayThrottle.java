package aitta.server.persistence.journal;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.pattern.Patterns;

/**
 * Slows a replay down to the speed of the recovering actor. Pekko's replays have no backpressure,
 * and a journal can be larger than the heap.
 *
 * <p>After each window of bytes the actor is asked to identify itself, and answers only once it has
 * taken the events before that question. Pekko's replay filter may hold back a few events, so the
 * bound is soft.
 */
final class ReplayThrottle {
  private final ActorRef recovering;
  private final int windowBytes;
  private final Duration timeout;
  private long sinceAskedBytes;

  /**
   * @param recovering null if unknown: then the replay runs at full speed
   */
  ReplayThrottle(ActorRef recovering, int windowBytes, Duration timeout) {
    this.recovering = recovering;
    this.windowBytes = windowBytes;
    this.timeout = timeout;
  }

  /**
   * Blocks while the actor lags behind. To be called before each record is sent.
   *
   * @throws TimeoutException if the actor lags behind for too long
   */
  void sending(int bytes) throws TimeoutException, InterruptedException {
    sinceAskedBytes += bytes;
    if (recovering == null || sinceAskedBytes <= windowBytes) {
      return;
    }
    sinceAskedBytes = bytes;
    try {
      Patterns.ask(recovering, new Identify("replay"), timeout)
          .toCompletableFuture()
          .get(timeout.toMillis() + 1000, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      TimeoutException slow = new TimeoutException(recovering + " does not take replayed events");
      slow.initCause(e);
      throw slow;
    }
  }
}
