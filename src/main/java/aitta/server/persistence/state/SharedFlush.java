package aitta.server.persistence.state;

import java.util.concurrent.locks.Condition;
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
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private boolean running;
  private long begun;
  private long succeeded;
  private long failed;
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
    lock.lock();
    try {
      long wanted = begun + 1;
      while (succeeded < wanted) {
        if (failed >= wanted) {
          throw failure;
        }
        if (running) {
          ended.awaitUninterruptibly();
        } else {
          flushOnce();
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Runs one flush. Called with the lock held, and releases it during the flush. */
  private void flushOnce() {
    long mine = ++begun;
    running = true;
    lock.unlock();
    RuntimeException problem = null;
    boolean done = false;
    try {
      flush.run();
      done = true;
    } catch (RuntimeException e) {
      problem = e;
    } finally {
      lock.lock();
      running = false;
      if (done) {
        succeeded = mine;
      } else if (problem != null) {
        failed = mine;
        failure = problem;
      }
      ended.signalAll();
    }
  }
}
