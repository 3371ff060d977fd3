package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Rows of a table's last events, held in memory so that RocksDB gets them together. Readers see
 * them in front of RocksDB's own. A crash loses them as it loses RocksDB's memtable: the journal
 * has them. Immutable.
 *
 * <p>Writes are spread over all ranges, so most events have one key. A dozen of them in one sorted
 * batch share the call, the table's mark, and the way to their place in the memtable.
 */
final class HeldRows {
  static final HeldRows NONE = new HeldRows(List.of(), null, 0);

  /** Weight of a row beside its bytes. Far more than its heap, as each read passes all rows. */
  private static final int ROW_WEIGHT = 256;

  /** Most for one table: 128 small rows, or those of 15 writes of 1 KiB. */
  private static final int MAX_WEIGHT = 32 << 10;

  /** About the most for all tables together; logs may take as much again. */
  private static final int MAX_STORE_WEIGHT = 16 << 20;

  /** Most for a table of a log, see {@link #fitsLog}. */
  private static final int MAX_LOG_WEIGHT = 1 << 20;

  private static final int MAX_LOG_ROWS = 512;

  private static final Comparator<RowChange> BY_ROW =
      (one, other) -> Arrays.compareUnsigned(one.row(), other.row());

  private final List<RowChange> newest;
  private final int[] hashes; // of the names of the newest rows
  private final HeldRows earlier;
  private final int rows;
  private final long weight;

  private HeldRows(List<RowChange> newest, HeldRows earlier, long weight) {
    this.newest = newest;
    this.hashes = new int[newest.size()];
    Arrays.setAll(hashes, i -> Arrays.hashCode(newest.get(i).row()));
    this.rows = earlier == null ? 0 : earlier.rows + Math.max(1, newest.size());
    this.earlier = earlier;
    this.weight = weight;
  }

  /** Returns these rows with those of the next event, however many that are. */
  HeldRows with(List<RowChange> changes) {
    long more = changes.isEmpty() ? ROW_WEIGHT : 0;
    for (RowChange change : changes) {
      more += ROW_WEIGHT + change.row().length + (change.isDelete() ? 0 : change.value().length);
    }
    return new HeldRows(List.copyOf(changes), this, weight + more);
  }

  /** Whether that is more than a table may hold in a store with so many. */
  boolean isTooMuch(int tables) {
    return weight > Math.min(MAX_WEIGHT, MAX_STORE_WEIGHT / tables);
  }

  /**
   * Whether a log's table may hold these although they are too much. A busy log deletes an entry a
   * few events after it has written it, and RocksDB then never gets the entry. Not for small rows:
   * their entries cost little, and each scan passes all that is held.
   *
   * @param others weight of the rows that all other tables hold
   */
  boolean fitsLog(long others) {
    return rows <= MAX_LOG_ROWS
        && weight >= 2L * ROW_WEIGHT * rows
        && weight <= Math.min(MAX_LOG_WEIGHT, MAX_STORE_WEIGHT - others);
  }

  long weight() {
    return weight;
  }

  /** Last change of a row; null if there is none. */
  RowChange find(byte[] row) {
    int hash = this == NONE ? 0 : Arrays.hashCode(row);
    for (HeldRows event = this; event != NONE; event = event.earlier) {
      for (int i = event.hashes.length - 1; i >= 0; i--) {
        if (event.hashes[i] == hash && Arrays.equals(event.newest.get(i).row(), row)) {
          return event.newest.get(i);
        }
      }
    }
    return null;
  }

  /** Last change of each row, in the order of the rows. */
  List<RowChange> sorted() {
    return sorted(new byte[0], null);
  }

  /**
   * Last change of each row within bounds, in the order of the rows.
   *
   * @param toExclusive null for no bound
   */
  List<RowChange> sorted(byte[] fromInclusive, byte[] toExclusive) {
    List<RowChange> all = new ArrayList<>();
    for (HeldRows event = this; event != NONE; event = event.earlier) {
      for (int i = event.newest.size() - 1; i >= 0; i--) {
        RowChange change = event.newest.get(i);
        if (Arrays.compareUnsigned(change.row(), fromInclusive) >= 0
            && (toExclusive == null || Arrays.compareUnsigned(change.row(), toExclusive) < 0)) {
          all.add(change);
        }
      }
    }
    all.sort(BY_ROW); // stable: the last change of a row stays in front of its others
    List<RowChange> last = new ArrayList<>(all.size());
    for (RowChange change : all) {
      if (last.isEmpty() || !Arrays.equals(last.get(last.size() - 1).row(), change.row())) {
        last.add(change);
      }
    }
    return last;
  }
}
