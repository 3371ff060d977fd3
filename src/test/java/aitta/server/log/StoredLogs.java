package aitta.server.log;

import aitta.core.log.Entry;
import aitta.core.log.Position;
import aitta.core.log.Saved;
import aitta.server.storage.RowStore;
import aitta.server.storage.TableId;
import aitta.server.storage.TableMark;
import java.util.List;

/** Looks into the tables of logs, for tests in other packages. */
public final class StoredLogs {
  private StoredLogs() {}

  /** Whether a log that had lost its table has all entries again that it may have acknowledged. */
  public static boolean hasReachedItsFloor(RowStore store, TableId table) {
    Saved saved = new LogTable(table, store).read(store.mark(table).orElse(TableMark.NONE));
    List<Entry> entries = saved.entries();
    Position last = entries.isEmpty() ? saved.base() : entries.get(entries.size() - 1).at();
    return last.compareTo(saved.state().floor()) >= 0;
  }
}
