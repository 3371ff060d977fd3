package aitta.server.eventual.replica.table;

import aitta.core.model.Key;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableRows;
import java.util.Arrays;
import java.util.function.ToLongFunction;

/**
 * Finds the keys that still hold values although all their versions have expired. It walks through
 * the index of deleted and expiring keys, and starts again from the beginning after a restart. Not
 * thread-safe.
 */
final class ExpiringKeys {
  // These limits apply to one page, during which the replica's other requests wait.
  private static final int MAX_ROWS = 4096;
  private static final int MAX_KEYS = 512;
  private static final long MAX_BYTES = 4L << 20;

  // The values of index rows. All rows that were inherited from release 1.0.0 have the first.
  private static final byte[] MAY_HOLD_VALUES = {};
  private static final byte[] HOLDS_NO_VALUES = {1};

  private static final byte[] END = RowNames.endOf(RowNames.deadKeys());

  private byte[] position = RowNames.deadKeys(); // No key before this index row holds a value.

  /** Returns the change that lists a key in the index, and notes if the key must be visited. */
  RowChange listed(byte[] indexRow, boolean holdsValues) {
    if (holdsValues && Arrays.compareUnsigned(indexRow, position) < 0) {
      position = indexRow;
    }
    return RowChange.put(indexRow, holdsValues ? MAY_HOLD_VALUES : HOLDS_NO_VALUES);
  }

  /**
   * Visits the next page of keys that have expired by {@code millis}. Reads nothing if no key is
   * due.
   *
   * @param discard discards the values of a key, and returns their size
   * @return whether more keys may be due
   */
  boolean visitPage(TableRows store, TableId table, long millis, ToLongFunction<Key> discard) {
    byte[] notDue = RowNames.dead(millis + 1, new byte[0]);
    if (Arrays.compareUnsigned(position, notDue) >= 0) {
      return false;
    }
    int keys = 0;
    long bytes = 0;
    try (RowScan scan = store.scan(table, position, END)) {
      for (int rows = 0; scan.next(); rows++) {
        position = scan.row();
        if (Arrays.compareUnsigned(position, notDue) >= 0) {
          return false;
        }
        if (isPageFull(rows, keys, bytes)) {
          return true;
        }
        if (!Arrays.equals(scan.value(), HOLDS_NO_VALUES)) {
          keys++;
          bytes += discard.applyAsLong(RowNames.keyOf(RowNames.keyRowOfDead(position)));
        }
      }
    }
    position = END;
    return false;
  }

  static boolean isPageFull(int rows, int keys, long bytes) {
    return rows == MAX_ROWS || keys == MAX_KEYS || bytes >= MAX_BYTES;
  }
}
