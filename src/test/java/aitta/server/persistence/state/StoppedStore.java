package aitta.server.persistence.state;

import aitta.server.support.io.NativeLibrary;
import java.nio.file.Path;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Changes the RocksDB store of a stopped node. */
public final class StoppedStore {
  private StoppedStore() {}

  /** Compacts the store, so that each table has SST files of its own, as old data does. */
  public static void compact(Path directory) {
    NativeLibrary.ROCKSDB.load();
    try (RocksOptions options = new RocksOptions(StateSettings.defaults());
        RocksDB rocks = RocksDB.open(options.options(), directory.toString())) {
      rocks.compactRange();
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
    new ManifestCopy(directory).update(false);
  }
}
