package aitta.server.persistence.state;

import aitta.server.persistence.state.directory.ManifestCopy;
import aitta.server.persistence.state.table.Holes;
import aitta.server.support.io.NativeLibrary;
import java.nio.file.Path;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Changes the RocksDB store of a stopped node. */
public final class StoppedStore {
  private StoppedStore() {}

  /** Compacts the store, so that each table has SST files of its own, as old data does. */
  public static void compact(Path directory) {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      store.compactor().compact(new StoreFiles.Span(new byte[1], Holes.END));
    }
    new ManifestCopy(directory).update(false);
  }

  /** Returns whether an intact SST file belongs to the copy of the tables' heads. */
  public static boolean holdsHeads(Path file) {
    NativeLibrary.ROCKSDB.load();
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      return reader.getTableProperties().getColumnFamilyId() != 0;
    } catch (RocksDBException e) {
      return false; // A killed node may not have finished the file.
    }
  }
}
