package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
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

  /** Returns the table's encoded {@code TableMark}, or null if there is none. */
  byte[] mark(ReadOptions options, TableId table) throws RocksDBException {
    return rocks.get(family, options, RowKeys.section(table, RowKeys.MARK));
  }
}
