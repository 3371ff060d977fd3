package aitta.server.strong.replica;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Memory and disk that the logs of a node share. Safe for use by many threads.
 *
 * <p>A log keeps entries in memory until all owners have them. One that is busy may take all the
 * memory that the others leave; an owner that lacks older entries gets a copy of the table.
 */
public final class RaftCapacity {
  private final long maxBytes;
  private final long leastBytes;
  private final BooleanSupplier isDiskFull;
  private final Map<Integer, Long> held = new ConcurrentHashMap<>(); // by range
  private final AtomicLong allHeld = new AtomicLong();

  /**
   * @param maxBytes for the entries of all logs
   * @param leastBytes that each log may keep, whatever the others do
   * @param isDiskFull must not block
   */
  public RaftCapacity(long maxBytes, long leastBytes, BooleanSupplier isDiskFull) {
    this.maxBytes = maxBytes;
    this.leastBytes = leastBytes;
    this.isDiskFull = isDiskFull;
  }

  /**
   * Notes the size of a log's entries, and returns the size that they may have. To be called after
   * each fact, not before: the next one may not come for long.
   *
   * @param isOwnerAway whether they wait for a node that may never come back. Such logs leave half
   *     of the memory to those with an owner that is merely behind
   */
  long allow(int range, long bytes, boolean isOwnerAway) {
    Long before = held.put(range, bytes);
    long ofOthers = allHeld.addAndGet(bytes - (before == null ? 0 : before)) - bytes;
    return Math.max(leastBytes, (isOwnerAway ? maxBytes / 2 : maxBytes) - ofOthers);
  }

  /** Notes that a log holds no entries any more. */
  void release(int range) {
    allow(range, 0, false);
  }

  public boolean isDiskFull() {
    return isDiskFull.getAsBoolean();
  }
}
