package aitta.server.cluster.request;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of client requests in progress on a node. The eventual and the strong storage
 * engine share one limit. This class is thread-safe.
 */
public final class Admission {
  private final int max;
  private final AtomicInteger running = new AtomicInteger();

  public Admission(int max) {
    this.max = max;
  }

  int max() {
    return max;
  }

  public int running() {
    return running.get();
  }

  /**
   * Tries to admit one request. If this method returns true, the caller must call {@link #leave}
   * when the request completes.
   */
  boolean enter() {
    if (running.incrementAndGet() <= max) {
      return true;
    }
    running.decrementAndGet();
    return false;
  }

  void leave() {
    running.decrementAndGet();
  }
}
