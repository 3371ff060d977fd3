package aitta.server.persistence.state;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces concurrent flush requests into one flush.
 *
 * <p>A flush in progress may have started before a caller's last write. Callers that arrive during
 * a flush therefore wait together for the next flush.
 */
final class SharedFlush {
  private final Runnable flush;
  private final ReentrantLock lock = new ReentrantLock(true);
  private final AtomicLong begun = new AtomicLong();
  private long ended;
  private @Nullable RuntimeException failure;

  /**
   * Wraps a flush operation.
   *
   * @param flush makes all writes durable that completed before it started
   */
  SharedFlush(Runnable flush) {
    this.flush = flush;
  }

  /**
   * Waits until a flush that started after this call has succeeded.
   *
   * @throws RuntimeException the exception of that flush, if it failed
   */
  void run() {
    long wanted = begun.get() + 1;
    lock.lock();
    try {
      if (ended < wanted) {
        begun.incrementAndGet();
        try {
          flush.run();
          failure = null;
        } catch (RuntimeException e) {
          failure = e;
        }
        ended = begun.get();
      }
      if (failure != null) {
        throw failure;
      }
    } finally {
      lock.unlock();
    }
  }
}
