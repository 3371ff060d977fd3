package aitta.core.strong.request;

import aitta.core.strong.Bucket;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.strong.row.Transaction;

/**
 * Removes expired objects, old deletions and orphaned fields in the background. Each call does a
 * bounded amount of work, so that it fits into one Raft log entry.
 */
public final class Cleaner {
  private final ObjectStore store;
  private final Transaction rows;

  public Cleaner(ObjectStore store) {
    this.store = store;
    this.rows = store.rows();
  }

  /**
   * Returns whether a log entry adds work for a cleaner: an expiry time, a deletion or orphaned
   * fields.
   */
  public static boolean isNeededAfter(EntryEffects effects) {
    for (Row row : effects.rows()) {
      boolean isWork =
          row.startsWith(Layout.TIMES)
              || row.startsWith(Layout.DELETED_LAST)
              || row.startsWith(Layout.ORPHANED);
      if (isWork && row.value() != null) {
        return true;
      }
    }
    return false;
  }

  /**
   * Deletes the objects and stored replies that have expired by the log entry's time.
   *
   * @param max the maximum number to delete
   * @return whether more may have expired
   */
  public boolean expire(int max) {
    int left = max;
    long readBytes = 0;
    byte[] to = Layout.numbered(Layout.TIMES, rows.millis() + 1);
    for (Row end : new Scan<>(rows, Layout.TIMES, to, false, row -> row)) {
      if (left-- == 0 || isLarge(readBytes)) {
        return true;
      }
      byte[] ended = Layout.expiringRow(end.name());
      if (ended[Layout.OBJECTS.length - 1] == Layout.OBJECTS[Layout.OBJECTS.length - 1]) {
        byte[] object = rows.get(ended);
        if (object != null) {
          readBytes += object.length;
          store.live(Layout.keyOf(ended), object);
        }
      } else {
        rows.put(ended, null);
        rows.put(end.name(), null);
      }
    }
    return false;
  }

  private boolean isLarge(long readBytes) {
    return readBytes >= Bucket.MAX_BATCH_READ_BYTES || rows.isHalfFull();
  }

  /**
   * Removes old deletions from the change index.
   *
   * @param max the maximum number of deletions to remove
   * @return whether more deletions may be due for removal
   */
  public boolean forget(ChangeIndex.Keep keep, int max) {
    return ChangeIndex.forget(rows, keep, max);
  }

  /**
   * Returns the next time at which cleanup is due, in log time, or {@link ObjectStore#NEVER}.
   * Cleanup is due when an object, a stored reply or a deletion's grace period expires.
   */
  public long nextCleanupMillis(ChangeIndex.Keep keep) {
    Row first = rows.first(Layout.TIMES);
    long ends = first != null ? Layout.numberOf(first.name()) : ObjectStore.NEVER;
    long forgets = ChangeIndex.nextCleanupMillis(rows, keep);
    return ends == ObjectStore.NEVER || forgets != ObjectStore.NEVER && forgets < ends
        ? forgets
        : ends;
  }

  /**
   * Deletes the field rows of objects that no longer exist.
   *
   * @param max the maximum number of rows to delete
   * @return whether more such rows may remain
   */
  public boolean clear(int max) {
    int left = max;
    long readBytes = 0;
    for (Row ended : Scan.of(rows, Layout.ORPHANED)) {
      for (byte[] prefix : Layout.OF_GENERATIONS) {
        for (Row row : Scan.of(rows, Layout.numbered(prefix, Layout.numberOf(ended.name())))) {
          if (left-- == 0 || isLarge(readBytes)) {
            return true;
          }
          readBytes += row.stored().length;
          rows.put(row.name(), null);
        }
      }
      rows.put(ended.name(), null);
    }
    return false;
  }
}
