package aitta.server.strong.table;

import aitta.core.raft.HardState;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Overlay;
import aitta.server.persistence.state.CheckpointReader;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;

/**
 * One replica's Raft log and objects, as stored in a backup checkpoint.
 *
 * <p>A write that was acknowledged before the backup may exist only as a log entry that no replica
 * has applied yet. Readers therefore choose the most up-to-date log, as an election does, and apply
 * all its entries. That log contains every committed entry.
 */
public final class SavedRaftLog {
  private final CheckpointReader state;
  private final TableId table;
  private final TableMark mark;
  private final boolean isWhole;
  private final Position newest;

  /**
   * Reads the log of a table in the checkpoint.
   *
   * @throws aitta.core.codec.MalformedException if the log is corrupt
   */
  public SavedRaftLog(CheckpointReader state, TableId table, TableMark mark) {
    this.state = state;
    this.table = table;
    this.mark = mark;
    PersistentState saved = new RaftTable(table, state).read(RaftTable.appliedAt(mark));
    this.isWhole = saved.state().table() == HardState.Table.WHOLE;
    this.newest = saved.log().last();
  }

  public int range() {
    return table.range();
  }

  /**
   * Returns whether the table has all objects of the range, rather than a partly installed
   * snapshot.
   */
  public boolean isWhole() {
    return isWhole;
  }

  /** Returns the position of the last entry, which shows how up to date the log is. */
  public Position last() {
    return newest;
  }

  /**
   * Visits all objects after applying the unapplied entries in memory. See {@link
   * SavedObjects#visit}.
   */
  public <E extends Exception> void visit(long millis, SavedObjects.Visitor<E> visitor) throws E {
    try (StoredRows stored = new StoredRows(table, state)) {
      SavedObjects.visit(withAllEntries(stored), millis, visitor);
    }
  }

  /** Like {@link #visit}, but in the form of {@link SavedObjects#visitForJoin}. */
  public <E extends Exception> void visitForJoin(SavedObjects.Visitor<E> visitor) throws E {
    try (StoredRows stored = new StoredRows(table, state)) {
      SavedObjects.visitAllForJoin(withAllEntries(stored), visitor);
    }
  }

  private Overlay withAllEntries(StoredRows stored) {
    RaftTable log = new RaftTable(table, state);
    Overlay rows = new Overlay(stored);
    for (long index = RaftTable.appliedAt(mark) + 1; index <= newest.index(); index++) {
      EntryEffects effects = log.effectsOf(index);
      if (effects != null) {
        rows.apply(effects);
      }
    }
    return rows;
  }
}
