package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.StoreClosedException;
import aitta.server.persistence.state.table.TableId;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatchWithIndex;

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
  private final RocksDB rocks;
  private final HeldRows held;
  private final WriteBatchWithIndex heldWithin; // null if none lies within the bounds
  private final Snapshot snapshot;
  private final Slice start;
  private final Slice end;
  private final ReadOptions options;
  private final RocksIterator rows;
  private boolean begun;

  /** Opens the scan. To be called inside {@code guard}. */
  TableScan(
      TableId table,
      byte[] from,
      byte[] to,
      HeldRows held,
      NativeGuard guard,
      Set<TableScan> open,
      RocksDB rocks) {
    this.table = table;
    this.guard = guard;
    this.open = open;
    this.rocks = rocks;
    this.held = held;
    heldWithin = indexed(held.sorted(from, to));
    snapshot = rocks.getSnapshot();
    start = new Slice(RowKeys.of(table, RowKeys.ROW, from));
    end = new Slice(to == null ? RowKeys.end(table) : RowKeys.of(table, RowKeys.ROW, to));
    // Scanned rows are seldom read again and should not displace others in the cache.
    options =
        new ReadOptions()
            .setSnapshot(snapshot)
            .setIterateLowerBound(start)
            .setIterateUpperBound(end)
            .setFillCache(false);
    RocksIterator stored = rocks.newIterator(options);
    rows = heldWithin == null ? stored : heldWithin.newIteratorWithBase(stored);
    rows.seek(RowKeys.of(table, RowKeys.ROW, from));
    open.add(this);
  }

  /**
   * Prepares held rows to be laid over RocksDB's. A scan does not write them first: it has to work
   * while the disk is full.
   */
  private WriteBatchWithIndex indexed(List<RowChange> changes) {
    if (changes.isEmpty()) {
      return null;
    }
    WriteBatchWithIndex batch = new WriteBatchWithIndex(true);
    try {
      BatchWriter.add(table, changes, batch);
      return batch;
    } catch (RocksDBException e) {
      batch.close();
      throw error(e);
    }
  }

  /**
   * Goes to the next row. The first call goes to the first row.
   *
   * @return false behind the last row
   * @throws aitta.server.persistence.state.table.CorruptionException if data on the way there is
   *     damaged; a scan that starts later may still work
   */
  @Override
  public boolean next() {
    long pass = guard.enter();
    try {
      checkOpen();
      if (begun && rows.isValid()) {
        rows.next();
      }
      begun = true;
      if (rows.isValid()) {
        return true;
      }
      rows.status();
      return false;
    } catch (RocksDBException e) {
      throw error(e);
    } finally {
      guard.leave(pass);
    }
  }

  @Override
  public boolean previous() {
    long pass = guard.enter();
    try {
      checkOpen();
      if (rows.isValid()) {
        rows.prev();
      } else {
        rows.status();
        rows.seekToLast();
      }
      begun = rows.isValid();
      if (!begun) {
        rows.status();
        rows.seekToFirst();
      }
      return begun;
    } catch (RocksDBException e) {
      throw error(e);
    } finally {
      guard.leave(pass);
    }
  }

  @Override
  public void seek(byte[] row) {
    long pass = guard.enter();
    try {
      checkOpen();
      rows.seek(RowKeys.of(table, RowKeys.ROW, row));
      begun = false;
    } finally {
      guard.leave(pass);
    }
  }

  /** Costs a fraction of {@link #seek}, which reads a block at each level of the store. */
  @Override
  public byte[] get(byte[] row) {
    long pass = guard.enter();
    try {
      checkOpen();
      RowChange change = held.find(row);
      return change != null
          ? change.value()
          : rocks.get(options, RowKeys.of(table, RowKeys.ROW, row));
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
      return rowName();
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
      return rows.value();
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
    rows.close();
    if (heldWithin != null) {
      heldWithin.close();
    }
    options.close();
    start.close();
    end.close();
    rocks.releaseSnapshot(snapshot);
    snapshot.close();
  }

  private byte[] rowName() {
    byte[] key = rows.key();
    return Arrays.copyOfRange(key, RowKeys.PREFIX_BYTES, key.length);
  }

  private void checkAtRow() {
    checkOpen();
    if (!begun || !rows.isValid()) {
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
