package aitta.server.strong.replica;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;

/**
 * Divides the disk space for Raft logs among the replicas of a node. This class is thread-safe.
 *
 * <p>A replica keeps entries until all owners have them. A busy replica may use all the space that
 * the other replicas leave free. A follower that needs dropped entries gets a snapshot instead.
 */
public final class RaftDiskBudget {
  private final long maxBytes;
  private final int ranges;
  private final BooleanSupplier isDiskFull;
  private final AtomicLongArray used; // by range
  private final AtomicLong allUsed = new AtomicLong();

  /**
   * Creates the budget. The supplier must not block.
   *
   * @param maxBytes the limit for the logs of all replicas together
   * @param ranges the number of ranges. A quarter of the limit is divided equally among them, and a
   *     replica may keep that part regardless of the other replicas
   */
  public RaftDiskBudget(long maxBytes, int ranges, BooleanSupplier isDiskFull) {
    this.maxBytes = maxBytes;
    this.ranges = ranges;
    this.used = new AtomicLongArray(ranges);
    this.isDiskFull = isDiskFull;
  }

  /**
   * Records the size of a replica's log, and returns the size to which the log may grow. Call this
   * method after each input to the Raft protocol rather than before, because the next input may be
   * a long time away.
   *
   * @param isOwnerAway whether the entries are kept for an unreachable node, which may never
   *     return. Such logs share only half of the budget, which leaves the rest for followers that
   *     are catching up
   */
  long allow(int range, long bytes, boolean isOwnerAway) {
    long ofOthers = allUsed.addAndGet(bytes - used.getAndSet(range, bytes)) - bytes;
    long shared = isDiskFull() ? 0 : isOwnerAway ? maxBytes / 2 : maxBytes;
    return Math.max(maxBytes / 4 / ranges, shared - ofOthers);
  }

  /** Stops counting the log of a replica that has stopped. */
  void release(int range) {
    allow(range, 0, false);
  }

  public boolean isDiskFull() {
    return isDiskFull.getAsBoolean();
  }
}
