package aitta.server.strong.table;

import aitta.core.raft.LogOutline;
import aitta.core.raft.PersistentState;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;

/** Lets tests in other packages inspect stored Raft logs. */
public final class StoredRaftLogs {
  private StoredRaftLogs() {}

  /**
   * Returns whether a replica that lost its data has regained all the entries that it may have
   * acknowledged.
   */
  public static boolean hasReachedItsFloor(RowStore store, TableId table) {
    PersistentState saved = read(store, table);
    return saved.log().last().compareTo(saved.state().floor()) >= 0;
  }

  /** Returns the number of stored entries. */
  public static long length(RowStore store, TableId table) {
    LogOutline log = read(store, table).log();
    return log.last().index() - log.base().index();
  }

  private static PersistentState read(RowStore store, TableId table) {
    return new RaftTable(table, store)
        .read(RaftTable.appliedAt(store.mark(table).orElse(TableMark.NONE)));
  }
}
