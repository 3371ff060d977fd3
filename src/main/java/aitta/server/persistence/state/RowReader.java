package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import java.util.Arrays;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads single rows. The caller keeps the database open. */
record RowReader(RocksDB rocks, ColumnFamilyHandle family) {
  private static final int USUAL_VALUE_BYTES = 64 << 10;
  private static final ThreadLocal<Scratch> SCRATCH = ThreadLocal.withInitial(Scratch::new);

  /** Buffers of one thread, reused between calls; results are copied from them. */
  private static final class Scratch {
    final byte[] key = new byte[RowKeys.MAX_BYTES];
    final byte[] value = new byte[USUAL_VALUE_BYTES];
  }

  /** Value of the row; null if there is none. */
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

  /** Mark of the table as stored; null if there is none. */
  byte[] mark(ReadOptions options, TableId table) throws RocksDBException {
    return rocks.get(family, options, RowKeys.section(table, RowKeys.MARK));
  }
}
