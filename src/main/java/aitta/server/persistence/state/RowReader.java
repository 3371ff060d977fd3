package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import java.util.Optional;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads individual rows from RocksDB. The caller keeps the database open. */
record RowReader(RocksDB rocks, ColumnFamilyHandle family) {
  /** Returns the row's value, or null if the row does not exist. */
  byte[] get(ReadOptions options, TableId table, byte[] row) throws RocksDBException {
    return rocks.get(family, options, RowKeys.of(table, RowKeys.ROW, row));
  }

  boolean isReadable(ReadOptions options, TableId table, byte[] row) throws RocksDBException {
    try {
      get(options, table, row);
      return true;
    } catch (RocksDBException e) {
      if (RocksErrors.isUnreadable(e)) {
        return false;
      }
      throw e;
    }
  }

  /** Returns a table's mark and holes, or empty if they are corrupt. */
  Optional<TableState> state(ReadOptions options, TableId table) throws RocksDBException {
    try {
      return Optional.of(
          TableState.decode(
              table, rocks.get(family, options, RowKeys.section(table, RowKeys.MARK))));
    } catch (RocksDBException e) {
      if (RocksErrors.isUnreadable(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
