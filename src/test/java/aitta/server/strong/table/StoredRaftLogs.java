package aitta.server.strong.table;

import aitta.core.raft.Entry;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.List;

/** Lets tests in other packages inspect stored Raft logs. */
public final class StoredRaftLogs {
  private StoredRaftLogs() {}

  /**
   * Returns whether a replica that lost its data has regained all the entries that it may have
   * acknowledged.
   */
  public static boolean hasReachedItsFloor(RowStore store, TableId table) {
    PersistentState saved =
        new RaftTable(table, store)
            .read(RaftTable.appliedAt(store.mark(table).orElse(TableMark.NONE)));
    List<Entry> entries = saved.entries();
    Position last = entries.isEmpty() ? saved.base() : entries.get(entries.size() - 1).at();
    return last.compareTo(saved.state().floor()) >= 0;
  }
}
