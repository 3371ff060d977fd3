package aitta.server.persistence.state;

import aitta.server.persistence.state.table.StoreClosedException;
import java.util.concurrent.locks.StampedLock;

/**
 * Prevents native memory from being freed while it is in use. RocksDB's Java classes crash the
 * process if they are used after being closed.
 *
 * <p>Any number of threads may enter at once; {@link #close} waits until all have left. The guard
 * is not reentrant.
 */
final class NativeGuard {
  private final StampedLock lock = new StampedLock();
  private final String name;
  private boolean closed;

  NativeGuard(String name) {
    this.name = name;
  }

  /**
   * Enters the guard. Every call must be paired with a call to {@link #leave}.
   *
   * @return the stamp to pass to {@link #leave}
   * @throws StoreClosedException if the guard is closed
   */
  long enter() {
    long stamp = lock.readLock();
    if (closed) {
      lock.unlockRead(stamp);
      throw new StoreClosedException(name + " is closed", null);
    }
    return stamp;
  }

  void leave(long stamp) {
    lock.unlockRead(stamp);
  }

  /**
   * Waits until all threads have left, closes the guard, and runs {@code last} with exclusive
   * access. A second call does nothing.
   */
  void close(Runnable last) {
    long stamp = lock.writeLock();
    try {
      if (!closed) {
        closed = true;
        last.run();
      }
    } finally {
      lock.unlockWrite(stamp);
    }
  }
}
