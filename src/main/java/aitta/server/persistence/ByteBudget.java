package aitta.server.persistence;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory, in bytes, that one kind of work may use on a node, such as reads or writes
 * that are waiting for the disk. This class is thread-safe.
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
   * Adds bytes to the usage without checking the limit, or releases them if {@code bytes} is
   * negative. The usage can therefore exceed the limit, for example when a read learns the size of
   * a key's values only after loading them.
   */
  public void use(long bytes) {
    used.addAndGet(bytes);
  }

  /**
   * Reserves bytes if they fit within the limit. If the budget is unused, a reservation of any size
   * succeeds.
   *
   * @return whether the bytes were reserved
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
