package aitta.server.support.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Detects that a dispatcher has stopped running tasks, as the storage dispatcher does when all its
 * threads block on a stalled disk. Its actors then cannot even refuse requests, so the senders must
 * stop filling their mailboxes. This class is thread-safe.
 */
public final class StallDetector {
  /** The time between two calls of {@link #probe}. */
  public static final Duration INTERVAL = Duration.ofMillis(500);

  /**
   * A task may wait for this many intervals, which is the default timeout of a request. Intervals
   * are counted instead of time, so that a pause of the whole process is not taken for a stall.
   */
  private static final int MAX_INTERVALS = 4;

  private final AtomicInteger probes = new AtomicInteger(); // since the last task ran

  /** Submits a trivial task to the dispatcher, unless the previous task is still waiting. */
  public void probe(Executor dispatcher) {
    if (probes.getAndIncrement() == 0) {
      dispatcher.execute(() -> probes.set(0));
    }
  }

  public boolean isStalled() {
    return probes.get() > MAX_INTERVALS;
  }
}
