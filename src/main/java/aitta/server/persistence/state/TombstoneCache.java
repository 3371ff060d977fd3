package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Remembers where scans of one table have found long runs of RocksDB tombstones, so that later
 * scans seek past them.
 *
 * <p>RocksDB keeps a tombstone for each deleted row until compaction removes it, and an iterator
 * steps over them one by one. Without this cache, every pop from a queue would step over all jobs
 * that were popped before it. The cache describes the rows in RocksDB, without {@link
 * BufferedRows}.
 *
 * <p>This class is thread-safe. The caller holds the table's lock while it writes to RocksDB and
 * calls {@link #written}, and while it takes a snapshot and calls {@link #open}.
 */
final class TombstoneCache {
  /**
   * The maximum number of writes that are tracked for one open scan. Beyond it, the scan cannot
   * know which key ranges are still empty, so it stops adding them to the shared cache.
   */
  private static final int MAX_TRACKED_PUTS = 16_384;

  private final List<View> views = new ArrayList<>();
  private EmptyRanges current = EmptyRanges.NONE;
  private volatile boolean dropped;

  /**
   * Returns the key ranges that are known to be empty, for use with a RocksDB snapshot that is
   * taken now. The caller must close the returned view.
   */
  synchronized View open() {
    View view = new View(current);
    views.add(view);
    return view;
  }

  /** Updates the cache after RocksDB has accepted a batch of row changes. */
  synchronized void written(List<RowChange> changes) {
    for (RowChange change : changes) {
      if (change.isDelete()) {
        current = current.afterDelete(change.row());
      } else {
        current = current.afterPut(change.row());
        views.forEach(view -> view.track(change.row()));
      }
    }
  }

  synchronized void drop() {
    current = EmptyRanges.NONE;
    dropped = true;
  }

  /**
   * The key ranges that are known to be empty in one RocksDB snapshot. Only one thread may use a
   * view at a time.
   */
  final class View {
    // Guarded by the lock of the enclosing TombstoneCache.
    private final List<byte[]> putsSinceSnapshot = new ArrayList<>();
    private EmptyRanges ranges;

    private View(EmptyRanges ranges) {
      this.ranges = ranges;
    }

    EmptyRanges ranges() {
      return ranges;
    }

    boolean isTableDropped() {
      return dropped;
    }

    /**
     * Records that the snapshot has no row from {@code from} to {@code to}. The key range is also
     * added to the shared cache, except for rows that were written after the snapshot.
     */
    void foundEmpty(byte[] from, byte[] to) {
      ranges = ranges.with(from, to);
      synchronized (TombstoneCache.this) {
        if (putsSinceSnapshot.size() < MAX_TRACKED_PUTS) {
          current = current.with(from, to);
          for (byte[] row : putsSinceSnapshot) {
            if (Arrays.compareUnsigned(from, row) <= 0 && Arrays.compareUnsigned(row, to) < 0) {
              current = current.afterPut(row);
            }
          }
        }
      }
    }

    private void track(byte[] row) {
      if (putsSinceSnapshot.size() < MAX_TRACKED_PUTS) {
        putsSinceSnapshot.add(row);
      }
    }

    void close() {
      synchronized (TombstoneCache.this) {
        views.remove(this);
      }
    }
  }
}
