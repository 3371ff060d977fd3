package aitta.server.strong.replica;

import aitta.server.strong.table.SnapshotChunk;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Divides a node's memory budget for log entries among its Raft replicas, and reports whether the
 * disk is full. This class is thread-safe.
 *
 * <p>A replica keeps entries in memory until all owners have them. A busy replica may use all the
 * memory that the other replicas leave free. A follower that needs dropped entries gets a snapshot
 * instead.
 */
public final class RaftCapacity {
  private final long maxBytes;
  private final long leastBytes;
  private final int snapshotChunkBytes;
  private final BooleanSupplier isDiskFull;
  private final Map<Integer, Long> held = new ConcurrentHashMap<>(); // bytes in use, by range
  private final AtomicLong allHeld = new AtomicLong();

  /**
   * Creates the shared budget.
   *
   * @param maxBytes limit for the entries of all replicas together
   * @param leastBytes amount that each replica may keep regardless of the total
   * @param isDiskFull must not block
   */
  public RaftCapacity(long maxBytes, long leastBytes, BooleanSupplier isDiskFull) {
    this(maxBytes, leastBytes, SnapshotChunk.MAX_BYTES, isDiskFull);
  }

  /** Creates a budget under which snapshots are sent in chunks of the given size. */
  public RaftCapacity(
      long maxBytes, long leastBytes, int snapshotChunkBytes, BooleanSupplier isDiskFull) {
    this.snapshotChunkBytes = snapshotChunkBytes;
    this.maxBytes = maxBytes;
    this.leastBytes = leastBytes;
    this.isDiskFull = isDiskFull;
  }

  /**
   * Records the current size of a replica's Raft log in memory, and returns the size to which the
   * log may grow. Call this method after each input to the Raft protocol rather than before,
   * because the next input may be a long time away.
   *
   * @param isOwnerAway whether the entries are kept for an unreachable node, which may never
   *     return. Such logs share only half of the budget, which leaves the rest for followers that
   *     are merely lagging
   */
  long allow(int range, long bytes, boolean isOwnerAway) {
    Long before = held.put(range, bytes);
    long ofOthers = allHeld.addAndGet(bytes - (before == null ? 0 : before)) - bytes;
    return Math.max(leastBytes, (isOwnerAway ? maxBytes / 2 : maxBytes) - ofOthers);
  }

  /** Releases the memory that a stopped replica has used. */
  void release(int range) {
    allow(range, 0, false);
  }

  int snapshotChunkBytes() {
    return snapshotChunkBytes;
  }

  public boolean isDiskFull() {
    return isDiskFull.getAsBoolean();
  }
}
