package aitta.server.persistence.state;

import java.lang.reflect.Field;
import java.nio.file.Path;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Simulates the best case after a crash of a store: everything that was written to RocksDB
 * survives, but the rows in the in-memory write buffers are lost.
 */
public final class CrashedStore {
  private CrashedStore() {}

  /**
   * Copies the rows that would survive to a new directory and opens the copy. The original store
   * keeps running.
   */
  public static StateStore of(StateStore store, Path folder) {
    try {
      Field rocks = StateStore.class.getDeclaredField("rocks");
      rocks.setAccessible(true);
      try (Checkpoint checkpoint = Checkpoint.create((RocksDB) rocks.get(store))) {
        checkpoint.createCheckpoint(folder.toString());
      }
    } catch (ReflectiveOperationException | RocksDBException e) {
      throw new AssertionError(e);
    }
    return StateStore.open(folder, StateSettings.defaults());
  }
}
