package aitta.server.persistence.state;

import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.StoreClosedException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Iterates over a table's rows in order, as they were when the scan was opened.
 *
 * <p>Not thread-safe. Close a scan promptly, because an open scan keeps overwritten and deleted
 * rows on disk.
 */
public final class TableScan implements RowScan {
  private final TableId table;
  private final NativeGuard guard;
  private final Set<TableScan> open;
  private final StoreErrors errors;
  private final Holes holes;
  private final TableMark mark;
  private volatile boolean hasLostFiles;
  private final BufferedRows held;
  // The buffered changes within the scan's bounds, sorted by row key.
  private final List<RowChange> heldWithin;
  // The row keys of those buffered changes, in the same order.
  private final List<byte[]> heldNames;
  private final byte[] start;
  private final byte[] end;
  private final SnapshotCursor stored;
  private byte[] position; // The key of the current row, or the scan's position between two rows.
  private boolean isAtRow;
  private @Nullable RowChange
      heldRow; // The current row if it comes from the write buffer, otherwise null.

  /**
   * Opens the scan. The caller must have entered {@code guard} and must hold the lock of {@code
   * state}.
   */
  TableScan(
      TableId table,
      byte[] from,
      byte @Nullable [] to,
      TableState state,
      Holes holes,
      StoreErrors errors,
      NativeGuard guard,
      Set<TableScan> open,
      RocksDB rocks) {
    this.table = table;
    this.holes = holes;
    this.mark = state.mark().orElse(TableMark.NONE);
    this.errors = errors;
    this.guard = guard;
    this.open = open;
    // A scan merges the buffered rows instead of writing them to RocksDB first, because it must
    // work while the disk is full.
    held = state.buffered();
    heldWithin = held.sorted(from, to);
    heldNames = heldWithin.stream().map(RowChange::row).toList();
    start = from;
    end = to == null ? SnapshotCursor.END : to;
    position = start;
    stored = new SnapshotCursor(rocks, table, start, end, state.tombstones());
    open.add(this);
  }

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
  public void suspend() {
    long stamp = guard.enter();
    try {
      checkOpen();
      isAtRow = false;
      stored.suspend();
    } finally {
      guard.leave(stamp);
    }
  }

  @Override
  public boolean seekFirst(byte[] from, byte[] to) {
    return move(from, to, true);
  }

  @Override
  public boolean seekLast(byte[] from, byte[] to) {
    return move(from, to, false);
  }

  /**
   * Moves to the first or last row in a range, merging the write buffer with RocksDB. A buffered
   * change overrides a stored row with the same key.
   */
  private boolean move(byte[] from, byte[] to, boolean forward) {
    long stamp = guard.enter();
    try {
      checkOpen();
      byte[] low = Arrays.compareUnsigned(from, start) > 0 ? from : start;
      byte[] high = Arrays.compareUnsigned(to, end) < 0 ? to : end;
      byte[] origin = forward ? low : high;
      position = origin;
      isAtRow = false;
      while (Arrays.compareUnsigned(low, high) < 0) {
        byte[] found = forward ? stored.first(low, high) : stored.last(low, high);
        heldRow = heldAt(forward ? heldIndex(low) : heldIndex(high) - 1, low, high);
        if (heldRow != null && found != null) {
          int order = Arrays.compareUnsigned(found, heldRow.row());
          heldRow = (forward ? order < 0 : order > 0) ? null : heldRow;
        }
        if (heldRow == null || !heldRow.isDelete()) {
          byte[] row = heldRow == null ? found : heldRow.row();
          isAtRow = row != null;
          position = Objects.requireNonNullElse(row, position);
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
      checkFiles();
      if (!holes.isEmpty() && hasCrossedHole(origin, forward)) {
        position = origin;
        isAtRow = false;
        throw Holes.failure(table);
      }
      return isAtRow;
    } catch (RocksDBException e) {
      throw error(e);
    } finally {
      guard.leave(stamp);
    }
  }

  private boolean hasCrossedHole(byte[] origin, boolean forward) {
    return forward
        ? holes.overlaps(origin, position)
        : holes.overlaps(isAtRow ? EmptyRanges.successor(position) : position, origin);
  }

  /** Makes this scan fail if it reads a table whose files are about to be deleted. */
  void beforeDeletingFiles(TableId repaired) {
    if (table.equals(repaired)) {
      hasLostFiles = true;
    }
  }

  /** Must follow each read, because a RocksDB snapshot silently lacks the rows of deleted files. */
  private void checkFiles() {
    if (hasLostFiles) {
      throw new StorageException(table + " was repaired during a scan; restart the scan", null);
    }
  }

  /** Returns the index of the first buffered row that is not less than {@code key}. */
  private int heldIndex(byte[] key) {
    int index = Collections.binarySearch(heldNames, key, Arrays::compareUnsigned);
    return index < 0 ? -index - 1 : index;
  }

  private @Nullable RowChange heldAt(int index, byte[] from, byte[] to) {
    boolean isWithin =
        index >= 0
            && index < heldNames.size()
            && Arrays.compareUnsigned(from, heldNames.get(index)) <= 0
            && Arrays.compareUnsigned(heldNames.get(index), to) < 0;
    return isWithin ? heldWithin.get(index) : null;
  }

  /**
   * Looks up a row in the scan's snapshot. This is much cheaper than {@link #seek}, which reads a
   * block at each level of RocksDB.
   */
  @Override
  public byte @Nullable [] get(byte[] row) {
    long stamp = guard.enter();
    try {
      checkOpen();
      RowChange change = held.find(row);
      byte[] value = change != null ? change.value() : stored.get(row);
      checkFiles();
      if (value == null && holes.contains(row)) {
        throw Holes.failure(table);
      }
      return value;
    } catch (RocksDBException e) {
      throw error(e);
    } finally {
      guard.leave(stamp);
    }
  }

  @Override
  public TableMark mark() {
    return mark;
  }

  @Override
  public byte[] row() {
    long stamp = guard.enter();
    try {
      checkAtRow();
      return position;
    } finally {
      guard.leave(stamp);
    }
  }

  @Override
  public byte[] value() {
    long stamp = guard.enter();
    try {
      checkAtRow();
      byte[] value = heldRow != null ? heldRow.value() : stored.value();
      checkFiles();
      return Objects.requireNonNull(value);
    } catch (RocksDBException e) {
      throw error(e);
    } finally {
      guard.leave(stamp);
    }
  }

  /** Closes the scan. A second call does nothing. Closing the store closes its scans too. */
  @Override
  public void close() {
    long stamp;
    try {
      stamp = guard.enter();
    } catch (StoreClosedException e) {
      return; // Closing the store has already freed this scan.
    }
    try {
      if (open.remove(this)) {
        free();
      }
    } finally {
      guard.leave(stamp);
    }
  }

  /** Frees the native memory. The caller makes sure that no thread uses this scan. */
  void free() {
    stored.free();
  }

  private void checkAtRow() {
    checkOpen();
    if (!isAtRow) {
      throw new IllegalStateException(
          "the scan of " + table + " has no current row; call next() first");
    }
  }

  private void checkOpen() {
    if (!open.contains(this)) {
      throw new StoreClosedException("this scan of " + table + " is closed", null);
    }
  }

  private StorageException error(RocksDBException e) {
    return errors.ofRead(e, "scanning", table);
  }
}
