package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * An immutable write buffer with the row changes of a table's latest events, which are later
 * written to RocksDB in one batch. Readers check this buffer before RocksDB. A crash loses the
 * buffer just like RocksDB's memtable, and the journal replay restores it.
 *
 * <p>Writes are spread over all ranges, so most events change a single key. A sorted batch of a
 * dozen events shares one native call, one update of the table's mark, and the search for the
 * insert position in the memtable.
 */
final class BufferedRows {
  static final BufferedRows NONE = new BufferedRows(List.of(), null, 0);

  /**
   * The weight of a row in addition to its bytes. It is far more than the row's heap overhead,
   * because every read searches all buffered rows.
   */
  private static final int ROW_WEIGHT = 256;

  /** The maximum weight per table: 128 small rows, or the rows of 15 writes of 1 KiB. */
  private static final int MAX_WEIGHT = 32 << 10;

  /**
   * The approximate maximum weight of all tables together. Raft log tables may use the same amount
   * again.
   */
  private static final int MAX_STORE_WEIGHT = 16 << 20;

  /** The maximum weight for a Raft log table. See {@link #fitsRaftLogLimit}. */
  private static final int MAX_LOG_WEIGHT = 1 << 20;

  private static final int MAX_LOG_ROWS = 512;

  private static final Comparator<RowChange> BY_ROW =
      (one, other) -> Arrays.compareUnsigned(one.row(), other.row());

  private final List<RowChange> newest;
  private final int[] hashes; // hash codes of the row keys in newest
  private final BufferedRows earlier;
  private final int rows;
  private final long weight;

  private BufferedRows(List<RowChange> newest, BufferedRows earlier, long weight) {
    this.newest = newest;
    this.hashes = new int[newest.size()];
    Arrays.setAll(hashes, i -> Arrays.hashCode(newest.get(i).row()));
    this.rows = earlier == null ? 0 : earlier.rows + Math.max(1, newest.size());
    this.earlier = earlier;
    this.weight = weight;
  }

  /** Returns a buffer that also contains the next event's changes. No size limit is checked. */
  BufferedRows with(List<RowChange> changes) {
    long more = changes.isEmpty() ? ROW_WEIGHT : 0;
    for (RowChange change : changes) {
      more += ROW_WEIGHT + change.row().length + (change.isDelete() ? 0 : change.value().length);
    }
    return new BufferedRows(List.copyOf(changes), this, weight + more);
  }

  /**
   * Returns whether this buffer exceeds one table's share in a store with the given number of
   * tables.
   */
  boolean exceedsLimit(int tables) {
    return weight > Math.min(MAX_WEIGHT, MAX_STORE_WEIGHT / tables);
  }

  /**
   * Returns whether a Raft log table may keep this buffer even though it exceeds the normal limit.
   * A busy Raft log deletes an entry a few events after writing it, so a buffered entry never has
   * to reach RocksDB. Small rows do not qualify: they are cheap to write, and every scan has to
   * search the whole buffer.
   *
   * @param others total weight of the rows that all other tables buffer
   */
  boolean fitsRaftLogLimit(long others) {
    return rows <= MAX_LOG_ROWS
        && weight >= 2L * ROW_WEIGHT * rows
        && weight <= Math.min(MAX_LOG_WEIGHT, MAX_STORE_WEIGHT - others);
  }

  long weight() {
    return weight;
  }

  /** Returns the latest buffered change of a row, or null if there is none. */
  RowChange find(byte[] row) {
    int hash = this == NONE ? 0 : Arrays.hashCode(row);
    for (BufferedRows event = this; event != NONE; event = event.earlier) {
      for (int i = event.hashes.length - 1; i >= 0; i--) {
        if (event.hashes[i] == hash && Arrays.equals(event.newest.get(i).row(), row)) {
          return event.newest.get(i);
        }
      }
    }
    return null;
  }

  /** Returns the latest change of each row, sorted by row key. */
  List<RowChange> sorted() {
    return sorted(new byte[0], null);
  }

  /**
   * Returns the latest change of each row within the bounds, sorted by row key.
   *
   * @param toExclusive the upper bound, or null if there is none
   */
  List<RowChange> sorted(byte[] fromInclusive, byte[] toExclusive) {
    List<RowChange> all = new ArrayList<>();
    for (BufferedRows event = this; event != NONE; event = event.earlier) {
      for (int i = event.newest.size() - 1; i >= 0; i--) {
        RowChange change = event.newest.get(i);
        if (Arrays.compareUnsigned(change.row(), fromInclusive) >= 0
            && (toExclusive == null || Arrays.compareUnsigned(change.row(), toExclusive) < 0)) {
          all.add(change);
        }
      }
    }
    all.sort(BY_ROW); // The sort is stable, so the latest change of each row stays first.
    List<RowChange> last = new ArrayList<>(all.size());
    for (RowChange change : all) {
      if (last.isEmpty() || !Arrays.equals(last.get(last.size() - 1).row(), change.row())) {
        last.add(change);
      }
    }
    return last;
  }
}
