package aitta.core.strong.request;

import aitta.core.strong.ChangeIndex;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.strong.row.Transaction;

/** Work that waits for an entry with room for it: a bounded part of it at a time. */
public final class Cleaner {
  private final ObjectStore store;
  private final Transaction rows;

  public Cleaner(ObjectStore store) {
    this.store = store;
    this.rows = store.rows();
  }

  /**
   * Deletes what has ended by the time of the entry.
   *
   * @param max most objects
   * @return whether there may be more
   */
  public boolean expire(int max) {
    int left = max;
    byte[] to = Layout.numbered(Layout.TIMES, rows.millis() + 1);
    for (Row end : new Scan<>(rows, Layout.TIMES, to, false, row -> row)) {
      if (left-- == 0 || rows.isHalfFull()) {
        return true;
      }
      byte[] ended = Layout.endingRow(end.name());
      if (ended[Layout.OBJECTS.length - 1] == Layout.OBJECTS[Layout.OBJECTS.length - 1]) {
        store.find(Layout.keyOf(ended));
      } else {
        rows.put(ended, null);
        rows.put(end.name(), null);
      }
    }
    return false;
  }

  /**
   * Forgets objects that were deleted.
   *
   * @param graceMillis time after which readers of changes need not be told of them any more
   * @param max most objects
   * @return whether there may be more
   */
  public boolean forget(long graceMillis, int max) {
    return ChangeIndex.forget(rows, graceMillis, max);
  }

  /**
   * When the next object or kept answer ends, or a deleted object is to be forgotten, ms since
   * 1970; {@link ObjectStore#NEVER} if none is.
   *
   * @param graceMillis see {@link #forget}
   */
  public long nextEnd(long graceMillis) {
    Row first = rows.first(Layout.TIMES);
    long ends = first != null ? Layout.numberOf(first.name()) : ObjectStore.NEVER;
    long forgets = ChangeIndex.nextEnd(rows, graceMillis);
    return ends == ObjectStore.NEVER || forgets != ObjectStore.NEVER && forgets < ends
        ? forgets
        : ends;
  }

  /**
   * Deletes rows of fields whose objects are gone.
   *
   * @param max most rows
   * @return whether there may be more
   */
  public boolean clear(int max) {
    int left = max;
    for (Row ended : Scan.of(rows, Layout.ENDED)) {
      for (byte[] prefix : Layout.OF_GENERATIONS) {
        for (Row row : Scan.of(rows, Layout.numbered(prefix, Layout.numberOf(ended.name())))) {
          if (left-- == 0 || rows.isHalfFull()) {
            return true;
          }
          rows.put(row.name(), null);
        }
      }
      rows.put(ended.name(), null);
    }
    return false;
  }
}
