package aitta.server.persistence.state;

import aitta.server.support.io.NativeLibrary;
import java.nio.file.Path;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/** Copies a store row by row. Unlike compaction, that reads little of dropped tables. */
final class StateCopy {
  private StateCopy() {}

  /**
   * Writes all rows and marks of a closed store to a new one, and forces them to disk.
   *
   * @throws RocksDBException if one cannot be read, or there is no room
   */
  static void make(Path directory, Path target, StateSettings settings) throws RocksDBException {
    NativeLibrary.loadForStore(directory);
    StoreDirectory.prepare(target);
    try (RocksOptions options = new RocksOptions(settings);
        ReadOptions once = new ReadOptions().setFillCache(false);
        WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
        FlushOptions waiting = new FlushOptions().setWaitForFlush(true);
        RocksDB from = RocksDB.openReadOnly(options.options(), directory.toString());
        RocksDB to = RocksDB.open(options.options(), target.toString());
        RocksIterator rows = from.newIterator(once)) {
      for (rows.seekToFirst(); rows.isValid(); rows.next()) {
        to.put(withoutLog, rows.key(), rows.value());
      }
      rows.status();
      to.flush(waiting);
    }
  }
}
