package aitta.server.persistence.state;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Reads and writes the head of each table: its mark, its holes and its {@linkplain
 * TableMark#isHeadRow head rows}. A second column family, which has files of its own, holds a copy
 * under the same keys. Both families are written in one batch and flushed atomically, so either
 * head describes the rows exactly. The caller must keep the database open.
 */
final class TableHeads {
  /** The copy may be read only if it has this key, which is written after all heads. */
  private static final byte[] COMPLETE = RowKeys.start(new TableId(Byte.MAX_VALUE, 0, 0));

  /** The changes that restore a table's head rows. They delete any rows that are unreadable. */
  record Rows(List<RowChange> changes, boolean areAllReadable) {}

  private final RocksDB rocks;
  private final WriteOptions withoutLog;
  private volatile @Nullable ColumnFamilyHandle copy;

  TableHeads(RocksDB rocks, WriteOptions withoutLog, @Nullable ColumnFamilyHandle copy) {
    this.rocks = rocks;
    this.withoutLog = withoutLog;
    this.copy = copy;
  }

  /** Adds a table's mark and holes to a batch, and repeats its changes of head rows in the copy. */
  void write(TableId table, byte[] metadata, List<RowChange> changes, WriteBatch batch)
      throws RocksDBException {
    byte[] markKey = RowKeys.section(table, RowKeys.MARK);
    batch.put(markKey, metadata);
    ColumnFamilyHandle family = copy;
    if (family != null) {
      batch.put(family, markKey, metadata);
      for (RowChange change : changes) {
        if (TableMark.isHeadRow(change.row())) {
          byte[] key = RowKeys.of(table, RowKeys.ROW, change.row());
          if (change.isDelete()) {
            batch.delete(family, key);
          } else {
            batch.put(family, key, change.value());
          }
        }
      }
    }
  }

  /**
   * Adds the mark and holes of all tables to a map, with one seek per table. Rows without a mark
   * are leftovers of a dropped table.
   *
   * @throws RocksDBException at the first unreadable block
   */
  void load(ColumnFamilyHandle family, Map<TableId, TableState> tables) throws RocksDBException {
    try (ReadOptions options = new ReadOptions().setFillCache(false);
        RocksIterator keys = rocks.newIterator(family, options)) {
      keys.seekToFirst();
      while (keys.isValid()) {
        TableId table = RowKeys.table(keys.key());
        if (RowKeys.isMark(keys.key())) {
          tables.put(table, TableState.decode(keys.value()));
        }
        keys.seek(RowKeys.end(table));
      }
      keys.status();
    }
  }

  /** Acts like {@link #load} on the copy, and returns whether it has found all tables. */
  boolean loadCopy(Map<TableId, TableState> tables) throws RocksDBException {
    ColumnFamilyHandle family = completeCopy();
    return family != null && RocksErrors.canRead(() -> load(family, tables));
  }

  Rows rows(TableId table) throws RocksDBException {
    List<RowChange> changes = new ArrayList<>();
    boolean areAllReadable = true;
    for (byte letter = 'a'; letter <= 'z'; letter++) {
      byte[] row = {0, letter};
      byte[] key = RowKeys.of(table, RowKeys.ROW, row);
      if (!RocksErrors.canRead(() -> changes.add(new RowChange(row, get(key))))) {
        changes.add(RowChange.delete(row));
        areAllReadable = false;
      }
    }
    return new Rows(changes, areAllReadable);
  }

  /** Reads a key of a head from the first family in which it is intact. */
  byte @Nullable [] get(byte[] key) throws RocksDBException {
    try {
      return rocks.get(key);
    } catch (RocksDBException e) {
      ColumnFamilyHandle family = completeCopy();
      if (family == null || !RocksErrors.isUnreadable(e)) {
        throw e;
      }
      return rocks.get(family, key);
    }
  }

  /** Returns the second family if it is known to have all heads. */
  @Nullable ColumnFamilyHandle completeCopy() throws RocksDBException {
    ColumnFamilyHandle family = copy;
    boolean isReadable = family != null && RocksErrors.canRead(() -> rocks.get(family, COMPLETE));
    return isReadable && rocks.get(family, COMPLETE) != null ? family : null;
  }

  /** Copies all later writes. The caller writes each head again, and calls {@link #endCopy}. */
  synchronized void beginCopy(ColumnFamilyDescriptor family) throws RocksDBException {
    if (copy == null) {
      copy = rocks.createColumnFamily(family);
    }
  }

  void endCopy() throws RocksDBException {
    rocks.put(copy, withoutLog, COMPLETE, new byte[0]);
  }

  /** Deletes the copy and its files without reading them. */
  synchronized void dropCopy() throws RocksDBException {
    // RocksDB may report an error even though it has dropped the family, which then goes stale.
    rocks.delete(copy, withoutLog, COMPLETE);
    rocks.dropColumnFamily(copy);
    copy = null;
  }

  synchronized void flush(FlushOptions options) throws RocksDBException {
    rocks.flush(options, families());
  }

  List<ColumnFamilyHandle> families() {
    ColumnFamilyHandle rows = rocks.getDefaultColumnFamily();
    ColumnFamilyHandle family = copy;
    return family == null ? List.of(rows) : List.of(rows, family);
  }
}
