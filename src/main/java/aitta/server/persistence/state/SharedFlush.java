package aitta.server.persistence.state;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Shares one flush among callers who ask at the same time.
 *
 * <p>A flush in progress may have begun before a caller's last write, so callers who arrive during
 * it share the next one.
 */
final class SharedFlush {
  private final Runnable flush;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private boolean running;
  private long begun;
  private long succeeded;
  private long failed;
  private RuntimeException failure;

  /**
   * @param flush makes everything durable that was written before it began
   */
  SharedFlush(Runnable flush) {
    this.flush = flush;
  }

  /**
   * Waits until a flush that began after this call has succeeded.
   *
   * @throws RuntimeException what that flush threw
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
