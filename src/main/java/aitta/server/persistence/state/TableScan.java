package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.StoreClosedException;
import aitta.server.persistence.state.table.TableId;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Iterates over a table's rows in order, as they were when the scan was opened.
 *
 * <p>For one thread at a time. Close it soon: an open scan keeps overwritten and deleted rows on
 * disk.
 */
public final class TableScan implements RowScan {
  private final TableId table;
  private final NativeGuard guard;
  private final Set<TableScan> open;
  private final HeldRows held;
  private final List<RowChange> heldWithin; // sorted
  private final List<byte[]> heldNames; // of heldWithin
  private final byte[] start;
  private final byte[] end;
  private final SnapshotCursor stored;
  private byte[] position; // the current row, or the key between rows at which the scan stands
  private boolean isAtRow;
  private RowChange heldRow; // the current row if it is held, otherwise null

  /** Opens the scan. The caller is inside {@code guard} and holds the lock of {@code state}. */
  TableScan(
      TableId table,
      byte[] from,
      byte[] to,
      TableState state,
      NativeGuard guard,
      Set<TableScan> open,
      RocksDB rocks) {
    this.table = table;
    this.guard = guard;
    this.open = open;
    // A scan does not write the held rows first, because it has to work while the disk is full.
    held = state.held();
    heldWithin = held.sorted(from, to);
    heldNames = heldWithin.stream().map(RowChange::row).toList();
    start = from;
    end = to == null ? SnapshotCursor.END : to;
    position = start;
    stored = new SnapshotCursor(rocks, table, start, end, state.tombstones());
    open.add(this);
  }

  /**
   * Moves to the next row. The first call moves to the first row.
   *
   * @return false after the last row
   * @throws aitta.server.persistence.state.table.CorruptionException if data on the way there is
   *     damaged; a scan that starts later may still work
   */
  @Override
  public boolean next() {
    return seekFirst(isAtRow ? EmptyRanges.successor(position) : position, end);
  }

  @Override
  public boolean previous() {
    return seekLast(start, position);
  }

  @Override
  public void seek(byte[] row) {
    guard.leave(guard.enter());
    checkOpen();
    position = row;
    isAtRow = false;
  }

  @Override
  public boolean seekFirst(byte[] from, byte[] to) {
    return move(from, to, true);
  }

  @Override
  public boolean seekLast(byte[] from, byte[] to) {
    return move(from, to, false);
  }

  /** Merges the held rows with those of RocksDB. A held row hides a stored row of the same name. */
  private boolean move(byte[] from, byte[] to, boolean forward) {
    long pass = guard.enter();
    try {
      checkOpen();
      byte[] low = Arrays.compareUnsigned(from, start) > 0 ? from : start;
      byte[] high = Arrays.compareUnsigned(to, end) < 0 ? to : end;
      position = forward ? low : high;
      isAtRow = false;
      while (Arrays.compareUnsigned(low, high) < 0) {
        byte[] found = forward ? stored.first(low, high) : stored.last(low, high);
        heldRow = heldAt(forward ? heldIndex(low) : heldIndex(high) - 1, low, high);
        if (heldRow != null && found != null) {
          int order = Arrays.compareUnsigned(found, heldRow.row());
          heldRow = (forward ? order < 0 : order > 0) ? null : heldRow;
        }
        if (heldRow == null || !heldRow.isDelete()) {
          position = heldRow == null ? found : heldRow.row();
          isAtRow = position != null;
          break;
        } else if (forward) {
          low = EmptyRanges.successor(heldRow.row());
        } else {
          high = heldRow.row();
        }
      }
      if (!isAtRow) {
        position = forward ? high : low;
      }
      return isAtRow;
    } catch (RocksDBException e) {
      throw error(e);
    } finally {
      guard.leave(pass);
    }
  }

  /** Returns the index of the first held row that is not less than {@code key}. */
  private int heldIndex(byte[] key) {
    int index = Collections.binarySearch(heldNames, key, Arrays::compareUnsigned);
    return index < 0 ? -index - 1 : index;
  }

  private RowChange heldAt(int index, byte[] from, byte[] to) {
    boolean isWithin =
        index >= 0
            && index < heldNames.size()
            && Arrays.compareUnsigned(from, heldNames.get(index)) <= 0
            && Arrays.compareUnsigned(heldNames.get(index), to) < 0;
    return isWithin ? heldWithin.get(index) : null;
  }

  /** Costs a fraction of {@link #seek}, which reads a block at each level of the store. */
  @Override
  public byte[] get(byte[] row) {
    long pass = guard.enter();
    try {
      checkOpen();
      RowChange change = held.find(row);
      return change != null ? change.value() : stored.get(row);
    } catch (RocksDBException e) {
      throw error(e);
    } finally {
      guard.leave(pass);
    }
  }

  /** Name of the current row. */
  @Override
  public byte[] row() {
    long pass = guard.enter();
    try {
      checkAtRow();
      return position;
    } finally {
      guard.leave(pass);
    }
  }

  /** Value of the current row. */
  @Override
  public byte[] value() {
    long pass = guard.enter();
    try {
      checkAtRow();
      return heldRow != null ? heldRow.value() : stored.value();
    } catch (RocksDBException e) {
      throw error(e);
    } finally {
      guard.leave(pass);
    }
  }

  /** Closes the scan. A second call does nothing. Closing the store closes its scans too. */
  @Override
  public void close() {
    long pass;
    try {
      pass = guard.enter();
    } catch (StoreClosedException e) {
      return; // the store has closed this scan before itself
    }
    try {
      if (open.remove(this)) {
        free();
      }
    } finally {
      guard.leave(pass);
    }
  }

  /** Frees the native memory. The caller makes sure that no thread uses this scan. */
  void free() {
    stored.free();
  }

  private void checkAtRow() {
    checkOpen();
    if (!isAtRow) {
      throw new IllegalStateException("the scan of " + table + " is not at a row");
    }
  }

  private void checkOpen() {
    if (!open.contains(this)) {
      throw new StoreClosedException("this scan of " + table + " is closed", null);
    }
  }

  private StorageException error(RocksDBException e) {
    return RocksErrors.of(e, "scanning " + table, Set.of(table));
  }
}
