package aitta.server.persistence.state;

import aitta.server.support.io.NativeLibrary;
import java.nio.file.Path;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/**
 * Copies a store row by row, to get rid of corrupt files that belong to dropped tables. RocksDB's
 * compaction would read those files completely and fail. This copy reads only live rows, and so
 * skips almost all of their contents.
 */
final class StateCopy {
  private StateCopy() {}

  /**
   * Copies all rows and table metadata of a closed store to a new store, and flushes the copy to
   * disk.
   *
   * @throws RocksDBException if a row cannot be read or the disk is full
   */
  static void make(Path directory, Path target, StateSettings settings) throws RocksDBException {
    NativeLibrary.loadForStore(directory);
    StoreDirectory.prepare(target);
    try (RocksOptions options = new RocksOptions(settings);
        ReadOptions once = new ReadOptions().setFillCache(false);
        WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
        FlushOptions waiting = new FlushOptions().setWaitForFlush(true);
        RocksDB from = RocksDB.openReadOnly(options.options(), directory.toString());
        RocksDB to = RocksDB.open(options.options(), target.toString());
        RocksIterator rows = from.newIterator(once)) {
      for (rows.seekToFirst(); rows.isValid(); rows.next()) {
        to.put(withoutWal, rows.key(), rows.value());
      }
      rows.status();
      to.flush(waiting);
    }
  }
}
