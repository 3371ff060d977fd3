package aitta.server.eventual.replica.table;

import aitta.core.model.BoundedMap;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.persistence.EventSourcedTable;
import aitta.server.persistence.state.table.RowChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the keys and value bytes of each bucket. Keys with a time to live are counted in one row
 * per rounded expiry time. A query for the bucket's size skips the rows whose time has passed, so
 * an expired key stops counting before it is garbage-collected. Not thread-safe.
 */
final class BucketSizes {
  /**
   * The maximum number of bucket size counters cached across all replicas of a node (about 5 MB).
   */
  private static final int MAX_CACHED = 1 << 15;

  /** Rounding moves an expiry time by at most 1/32 of the time to live. */
  private static final int PRECISION = 32;

  private final EventSourcedTable<?> rows;
  // Caches the rows that hold the bucket size counters, including the changes of the last event.
  private final Map<String, RangeStatistics> sizes;

  /**
   * Creates the size counters of one replica.
   *
   * @param ranges the number of ranges in the ring, which share the cache limit equally
   */
  BucketSizes(EventSourcedTable<?> rows, int ranges) {
    this.rows = rows;
    this.sizes = BoundedMap.ofLastUsed(Math.max(1, MAX_CACHED / ranges));
  }

  /**
   * Updates the bucket size counters for the keys that one event changes, and stages their rows for
   * the next commit. Earlier events must already be committed.
   */
  void stage(List<KeyChange> changes) {
    Map<String, RangeStatistics> growth = new HashMap<>();
    for (KeyChange change : changes) {
      String bucket = change.key().bucket();
      KeyMetadata before = change.before();
      Siblings after = change.after().siblings();
      count(bucket, before.siblings(), new RangeStatistics(-1, -before.valueBytes()), growth);
      count(bucket, after, new RangeStatistics(1, after.valueBytes()), growth);
    }
    growth.forEach(this::addSize);
  }

  /**
   * Adds a size delta to the counter row for the key's latest expiry time. A key that has only
   * tombstones is not counted.
   */
  private static void count(
      String bucket,
      Siblings siblings,
      RangeStatistics change,
      Map<String, RangeStatistics> growth) {
    Version last = null;
    for (Version version : siblings.versions()) {
      if (!version.deleted() && (last == null || isLater(version, last))) {
        last = version;
      }
    }
    if (last != null) {
      long expiry = rounded(last.expiresAtMillis(), last.timestamp());
      growth.merge(RowNames.sizeUntil(bucket, expiry), change, RangeStatistics::plus);
    }
  }

  private static boolean isLater(Version version, Version other) {
    return other.expiresAtMillis() != 0
        && (version.expiresAtMillis() == 0 || version.expiresAtMillis() > other.expiresAtMillis());
  }

  /**
   * Rounds an expiry time, so that many objects share one counter row.
   *
   * @param end the expiry time in ms since 1970, or 0 if the object never expires
   * @param timestamp the hybrid timestamp of the write that set the expiry
   */
  private static long rounded(long end, long timestamp) {
    long left = Math.max(1, end - HybridTime.millis(timestamp));
    long step = Math.max(1, Long.highestOneBit(left) / PRECISION);
    return end == 0
        ? 0
        : Math.max(1, (Math.min(end, Long.MAX_VALUE - step) + step / 2) / step * step);
  }

  private void addSize(String name, RangeStatistics change) {
    if (change.equals(RangeStatistics.NONE)) {
      return; // Most overwrites do not change the size.
    }
    byte[] row = RowNames.size(name);
    RangeStatistics before = sizes.get(name);
    if (before == null) {
      byte[] stored = rows.get(row);
      before = stored == null ? RangeStatistics.NONE : RangeStatistics.decode(stored);
    }
    RangeStatistics sum = before.plus(change);
    RangeStatistics after = new RangeStatistics(Math.max(0, sum.keys()), Math.max(0, sum.bytes()));
    sizes.put(name, after);
    rows.stage(new RowChange(row, after.equals(RangeStatistics.NONE) ? null : after.encode()));
  }
}
