package aitta.server.persistence;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limit for the bytes that one kind of work of a node may have in memory: writes that wait for the
 * disk, or reads. Safe for use by many threads.
 */
public final class ByteBudget {
  private final long limit;
  private final AtomicLong used = new AtomicLong();

  public ByteBudget(long limit) {
    this.limit = limit;
  }

  public boolean isExhausted() {
    return used.get() >= limit;
  }

  /**
   * Takes bytes, or returns them if negative. May exceed the limit by the siblings of one key,
   * whose size is not known before.
   */
  public void use(long bytes) {
    used.addAndGet(bytes);
  }

  /**
   * Takes bytes if they fit. If nobody else has any, more than the limit fits, too.
   *
   * @return whether it did
   */
  public boolean reserve(long bytes) {
    long before = used.getAndUpdate(now -> fits(now, bytes) ? now + bytes : now);
    return fits(before, bytes);
  }

  private boolean fits(long now, long bytes) {
    return now <= 0 || now + bytes <= limit;
  }

  public long used() {
    return used.get();
  }

  @Override
  public String toString() {
    return used.get() + " of " + limit + " bytes";
  }
}
