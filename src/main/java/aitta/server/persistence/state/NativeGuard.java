package aitta.server.persistence.state;

import aitta.server.persistence.state.table.StoreClosedException;
import java.util.concurrent.locks.StampedLock;

/**
 * Protects native memory from being freed while in use. RocksDB's Java classes crash the process
 * when used after close.
 *
 * <p>Any number of threads may enter at once; {@link #close} waits until all have left. Not
 * reentrant.
 */
final class NativeGuard {
  private final StampedLock lock = new StampedLock();
  private final String name;
  private boolean closed;

  NativeGuard(String name) {
    this.name = name;
  }

  /**
   * Enters the guard; every call needs a {@link #leave}.
   *
   * @return stamp for {@link #leave}
   * @throws StoreClosedException after {@link #close}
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

  /** Closes the guard and runs {@code last} alone. A second call does nothing. */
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
