package aitta.server.persistence.state;

import java.lang.reflect.Field;
import java.nio.file.Path;
import org.rocksdb.RocksDB;

/** What a crash leaves of a store at best: all that RocksDB has got, and no row that is held. */
public final class CrashedStore {
  private CrashedStore() {}

  /** Opens such a copy in a new folder. The store goes on as it was. */
  public static StateStore of(StateStore store, Path folder) {
    try {
      Field rocks = StateStore.class.getDeclaredField("rocks");
      rocks.setAccessible(true);
      SavedState.make((RocksDB) rocks.get(store), folder);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
    return StateStore.open(folder, StateSettings.defaults());
  }
}
