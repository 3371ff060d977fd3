package aitta.server.persistence.state;

import static java.util.Arrays.compareUnsigned;

import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableDroppedException;
import aitta.server.persistence.state.table.TableId;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * Finds the first or last row of a key range in a RocksDB snapshot, at a cost that does not depend
 * on the number of deleted rows nearby.
 *
 * <p>Most searches use one long-lived iterator, which gives up after skipping {@link #MAX_SKIPPED}
 * deleted or overwritten entries. The search is then repeated with temporary iterators. These are
 * limited to the requested range, and skip the key ranges that the {@link TombstoneCache} knows to
 * be empty. Any empty range that they find is added to the cache. A long run of tombstones is
 * therefore read only once, and only by a search within that run.
 *
 * <p>Consecutive searches in one direction step the iterator instead of seeking. Only one thread
 * may use a cursor at a time, and that thread must keep the database open.
 */
final class SnapshotCursor {
  /** An upper bound that is greater than every row. */
  static final byte[] END = Holes.END;

  static final int MAX_SKIPPED = 128;

  private static final byte[] START = {};

  private final RocksDB rocks;
  private final TableId table;
  private final TombstoneCache.View tombstones;
  private final Snapshot snapshot;
  private final BoundedIterator main;

  // The cached result of the last search: the row found (or null), and the key range searched. That
  // range contains no other row.
  private byte @Nullable [] row;
  private byte[] searchedFrom = START;
  private byte[] searchedTo = START;
  private boolean wasForward;
  private boolean isMainAtRow;

  /** Takes a snapshot. All searches must stay between {@code from} and {@code to}. */
  SnapshotCursor(RocksDB rocks, TableId table, byte[] from, byte[] to, TombstoneCache cache) {
    this.rocks = rocks;
    this.table = table;
    snapshot = rocks.getSnapshot();
    main = new BoundedIterator(from, to, MAX_SKIPPED);
    tombstones = cache.open();
  }

  /** Returns the first row with {@code from <= row < to}, or null. */
  byte @Nullable [] first(byte[] from, byte[] to) throws RocksDBException {
    boolean isKnown =
        wasForward
            && compareUnsigned(searchedFrom, from) <= 0
            && compareUnsigned(row == null ? to : from, searchedTo) <= 0;
    if (!isKnown) {
      byte[] start = tombstones.ranges().skipForward(from);
      if (compareUnsigned(start, to) >= 0) {
        return null;
      }
      resume();
      if (wasForward && isMainAtRow && isSuccessor(Objects.requireNonNull(row), start)) {
        main.rows.next();
      } else {
        main.rows.seek(key(start));
      }
      if (readMain()) {
        searchedTo = row == null ? END : row;
      } else {
        row = firstAcrossTombstones(start, to);
        searchedTo = row == null ? to : row;
        tombstones.foundEmpty(from, searchedTo);
      }
      searchedFrom = from;
      wasForward = true;
    }
    return row != null && compareUnsigned(row, to) < 0 ? row : null;
  }

  /** Returns the last row with {@code from <= row < to}, or null. */
  byte @Nullable [] last(byte[] from, byte[] to) throws RocksDBException {
    boolean isKnown =
        !wasForward
            && compareUnsigned(to, searchedTo) <= 0
            && compareUnsigned(searchedFrom, row == null ? from : to) <= 0;
    if (!isKnown) {
      byte[] end = tombstones.ranges().skipBackward(to);
      if (compareUnsigned(from, end) >= 0) {
        return null;
      }
      resume();
      if (!wasForward && isMainAtRow && Arrays.equals(row, end)) {
        main.rows.prev();
      } else {
        byte[] key = key(end);
        main.rows.seekForPrev(key);
        if (main.rows.isValid() && Arrays.equals(main.rows.key(), key)) {
          main.rows.prev();
        }
      }
      if (readMain()) {
        searchedFrom = row == null ? START : EmptyRanges.successor(row);
      } else {
        row = lastAcrossTombstones(from, end);
        searchedFrom = row == null ? from : EmptyRanges.successor(row);
        tombstones.foundEmpty(searchedFrom, to);
      }
      searchedTo = to;
      wasForward = false;
    }
    return row != null && compareUnsigned(from, row) <= 0 ? row : null;
  }

  /** Returns the value of the row that the last search returned. */
  byte[] value() throws RocksDBException {
    return isMainAtRow ? main.rows.value() : get(Objects.requireNonNull(row));
  }

  /** Returns the value of any row in the snapshot, or null. */
  byte[] get(byte[] name) throws RocksDBException {
    byte[] value = rocks.get(main.options, key(name));
    requireTable();
    return value;
  }

  /**
   * Closes the long-lived iterator until the next search. An iterator keeps its current value and
   * the memtables that it was opened on in memory, even after a flush. A snapshot keeps neither.
   */
  void suspend() {
    forgetSearch();
    main.rows.close();
  }

  private void resume() {
    if (!main.rows.isOwningHandle()) {
      main.rows = rocks.newIterator(main.options);
      requireTable();
    }
  }

  /** Dropping a table deletes its files even if a RocksDB snapshot still refers to them. */
  private void requireTable() {
    if (tombstones.isTableDropped()) {
      throw new TableDroppedException(table);
    }
  }

  private void forgetSearch() {
    row = null;
    searchedFrom = START;
    searchedTo = START;
    isMainAtRow = false;
  }

  /** Frees the native memory. */
  void free() {
    tombstones.close();
    main.close();
    rocks.releaseSnapshot(snapshot);
    snapshot.close();
  }

  /**
   * Records the row at the main iterator's position. Returns false if the iterator stopped after
   * skipping too many entries.
   */
  private boolean readMain() throws RocksDBException {
    // Reset the cached result first, so that it is not reused if this search fails.
    forgetSearch();
    try {
      row = main.row();
      isMainAtRow = row != null;
      return true;
    } catch (RocksDBException e) {
      if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
        throw e;
      }
      return false;
    }
  }

  private byte @Nullable [] firstAcrossTombstones(byte[] from, byte[] to) throws RocksDBException {
    EmptyRanges empty = tombstones.ranges();
    byte[] found = null;
    for (byte[] start = from; found == null && compareUnsigned(start, to) < 0; ) {
      byte[] end = empty.nextStart(start, to);
      found = search(start, end, true);
      start = empty.skipForward(end);
    }
    return found;
  }

  private byte @Nullable [] lastAcrossTombstones(byte[] from, byte[] to) throws RocksDBException {
    EmptyRanges empty = tombstones.ranges();
    byte[] found = null;
    for (byte[] end = to; found == null && compareUnsigned(from, end) < 0; ) {
      byte[] start = empty.previousEnd(end, from);
      found = search(start, end, false);
      end = empty.skipBackward(start);
    }
    return found;
  }

  private byte @Nullable [] search(byte[] from, byte[] to, boolean forward)
      throws RocksDBException {
    try (BoundedIterator unlimited = new BoundedIterator(from, to, 0)) {
      requireTable();
      if (forward) {
        unlimited.rows.seekToFirst();
      } else {
        unlimited.rows.seekToLast();
      }
      return unlimited.row();
    }
  }

  private static boolean isSuccessor(byte[] row, byte[] other) {
    return other.length == row.length + 1
        && other[row.length] == 0
        && Arrays.equals(row, 0, row.length, other, 0, row.length);
  }

  private byte[] key(byte[] name) {
    return name == END ? RowKeys.end(table) : RowKeys.of(table, RowKeys.ROW, name);
  }

  /** A RocksDB iterator together with the native objects that must outlive it. */
  private final class BoundedIterator implements AutoCloseable {
    private final Slice lower;
    private final Slice upper;
    private final ReadOptions options;
    private RocksIterator rows;

    /** Opens the iterator. A {@code maxSkipped} of 0 lets it skip any number of entries. */
    BoundedIterator(byte[] from, byte[] to, int maxSkipped) {
      lower = new Slice(key(from));
      upper = new Slice(key(to));
      // Bypass the block cache, because scanned rows are seldom read again and would evict more
      // useful blocks.
      options =
          new ReadOptions()
              .setSnapshot(snapshot)
              .setIterateLowerBound(lower)
              .setIterateUpperBound(upper)
              .setMaxSkippableInternalKeys(maxSkipped)
              .setFillCache(false);
      rows = rocks.newIterator(options);
    }

    /** Returns the key of the current row, or null if the iterator has reached its bound. */
    byte @Nullable [] row() throws RocksDBException {
      if (!rows.isValid()) {
        rows.status();
        return null;
      }
      byte[] key = rows.key();
      return Arrays.copyOfRange(key, RowKeys.PREFIX_BYTES, key.length);
    }

    @Override
    public void close() {
      rows.close();
      options.close();
      lower.close();
      upper.close();
    }
  }
}
