package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable write buffer with the row changes of a table's latest events, which are later
 * written to RocksDB in one batch. Reads check this buffer before RocksDB. A crash loses the
 * buffer, like RocksDB's memtable, and replaying the event journal restores the rows.
 *
 * <p>Writes are spread over all ranges, so most events change a single key. Writing many events as
 * one sorted batch needs only one native call, one update of the {@code TableMark}, and one search
 * for the insert position in the memtable.
 */
final class BufferedRows {
  static final BufferedRows NONE = new BufferedRows(List.of(), null, 0);

  /**
   * The fixed overhead, in bytes, that is added to each row's size when the buffer's size
   * ("weight") is computed. The value is far above the real heap overhead. It keeps the number of
   * buffered rows low, because every scan searches all of them.
   */
  private static final int ROW_WEIGHT = 256;

  /**
   * The maximum size of one table's write buffer, in bytes. Each row counts with its key, its value
   * and a fixed overhead of {@link #ROW_WEIGHT} bytes. The buffer therefore holds at most 256 rows,
   * or about 30 client writes of 1 KiB, each of which changes several rows.
   */
  private static final int MAX_WEIGHT = 64 << 10;

  /**
   * The approximate size limit for the buffers of all tables together. The buffers of Raft logs may
   * use the same amount in addition.
   */
  private static final int MAX_STORE_WEIGHT = 16 << 20;

  /**
   * The size limit for the buffer of a table that stores a Raft log. See {@link #fitsRaftLogLimit}.
   */
  private static final int MAX_LOG_WEIGHT = 1 << 20;

  private static final int MAX_LOG_ROWS = 512;
  private static final int FILTER_LOG_BITS = 9;

  private static final Comparator<RowChange> BY_ROW =
      (one, other) -> Arrays.compareUnsigned(one.row(), other.row());

  private final List<RowChange> newest;
  private final int[] hashes; // The hash codes of the row keys in the list above.
  // A Bloom filter with one bit per row of this and all earlier events. It saves most lookups of
  // absent rows the walk through those events.
  private final long[] filter;
  private final @Nullable BufferedRows earlier;
  private final int rows;
  private final long weight;

  private BufferedRows(List<RowChange> newest, @Nullable BufferedRows earlier, long weight) {
    this.newest = newest;
    this.hashes = new int[newest.size()];
    Arrays.setAll(hashes, i -> Arrays.hashCode(newest.get(i).row()));
    this.filter =
        earlier == null ? new long[(1 << FILTER_LOG_BITS) / Long.SIZE] : earlier.filter.clone();
    for (int hash : hashes) {
      int bit = bitOf(hash);
      filter[bit / Long.SIZE] |= 1L << bit;
    }
    this.rows = earlier == null ? 0 : earlier.rows + Math.max(1, newest.size());
    this.earlier = earlier;
    this.weight = weight;
  }

  /** Returns a buffer that also contains the next event's changes. No size limit is checked. */
  BufferedRows with(List<RowChange> changes) {
    long more = changes.isEmpty() ? ROW_WEIGHT : 0;
    for (RowChange change : changes) {
      more +=
          ROW_WEIGHT + change.row().length + (change.value() == null ? 0 : change.value().length);
    }
    return new BufferedRows(List.copyOf(changes), this, weight + more);
  }

  /**
   * Returns whether this buffer is too large for one table. The memory limit of the store is
   * divided equally among its {@code tables} tables.
   *
   * @param maxTotal the memory that the node can spare. A small node gets half of {@link
   *     #MAX_WEIGHT}
   */
  boolean exceedsLimit(int tables, long maxTotal) {
    long affordable = Math.min(MAX_WEIGHT, Math.max(MAX_WEIGHT / 2, maxTotal / tables));
    return weight > Math.min(affordable, MAX_STORE_WEIGHT / tables);
  }

  /**
   * Returns whether a table that stores a Raft log may keep this buffer even though it exceeds the
   * normal limit. A busy Raft log deletes each entry soon after writing it. With a larger buffer,
   * the entry is deleted while it is still in memory, and never has to be written to RocksDB.
   * Buffers of small rows get no exception, because small rows are cheap to write, and many rows
   * would slow down every scan.
   *
   * @param others the total size of the buffers of all other tables
   * @param maxTotal a further limit for all buffers together, which is lower on a small node
   */
  boolean fitsRaftLogLimit(long others, long maxTotal) {
    return rows <= MAX_LOG_ROWS
        && weight >= 2L * ROW_WEIGHT * rows
        && weight <= Math.min(MAX_LOG_WEIGHT, Math.min(MAX_STORE_WEIGHT, maxTotal) - others);
  }

  private static int bitOf(int hash) {
    return (hash * 0x9E3779B9) >>> (Integer.SIZE - FILTER_LOG_BITS); // Fibonacci hashing
  }

  long weight() {
    return weight;
  }

  @Nullable RowChange find(byte[] row) {
    int hash = this == NONE ? 0 : Arrays.hashCode(row);
    int bit = bitOf(hash);
    for (BufferedRows event = this;
        (Objects.requireNonNull(event).filter[bit / Long.SIZE] & (1L << bit)) != 0;
        event = event.earlier) {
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
  List<RowChange> sorted(byte[] fromInclusive, byte @Nullable [] toExclusive) {
    List<RowChange> all = new ArrayList<>();
    for (BufferedRows event = this; event != NONE; event = event.earlier) {
      for (int i = Objects.requireNonNull(event).newest.size() - 1; i >= 0; i--) {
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
