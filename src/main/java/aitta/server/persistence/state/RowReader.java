package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import java.util.Arrays;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads individual rows from RocksDB. The caller keeps the database open. */
record RowReader(RocksDB rocks, ColumnFamilyHandle family) {
  private static final int USUAL_VALUE_BYTES = 64 << 10;
  private static final ThreadLocal<Scratch> SCRATCH = ThreadLocal.withInitial(Scratch::new);

  /** Per-thread buffers that are reused between calls. Results are copied out of them. */
  private static final class Scratch {
    final byte[] key = new byte[RowKeys.MAX_BYTES];
    final byte[] value = new byte[USUAL_VALUE_BYTES];
  }

  /** Returns the row's value, or null if the row does not exist. */
  byte[] get(ReadOptions options, TableId table, byte[] row) throws RocksDBException {
    Scratch scratch = SCRATCH.get();
    int keyBytes = RowKeys.put(table, RowKeys.ROW, row, scratch.key);
    byte[] stored = scratch.value;
    int length = read(options, scratch.key, keyBytes, stored);
    while (length > stored.length) {
      stored = new byte[length];
      length = read(options, scratch.key, keyBytes, stored);
    }
    return length == RocksDB.NOT_FOUND ? null : Arrays.copyOf(stored, length);
  }

  private int read(ReadOptions options, byte[] key, int keyBytes, byte[] value)
      throws RocksDBException {
    return rocks.get(family, options, key, 0, keyBytes, value, 0, value.length);
  }

  /** Returns the table's encoded {@code TableMark}, or null if there is none. */
  byte[] mark(ReadOptions options, TableId table) throws RocksDBException {
    return rocks.get(family, options, RowKeys.section(table, RowKeys.MARK));
  }
}
