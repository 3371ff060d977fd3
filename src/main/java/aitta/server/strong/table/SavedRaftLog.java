package aitta.server.strong.table;

import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.row.Overlay;
import aitta.server.persistence.state.SavedState;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;

/**
 * An owner's log of a range in a checkpoint, with the objects of strong buckets.
 *
 * <p>A write that was acknowledged before the backup may be on disk as an entry alone, not yet
 * applied by any owner. So the log with the newest entry counts, as in an election, and all its
 * entries are applied: it has every decided one.
 */
public final class SavedRaftLog {
  private final SavedState state;
  private final TableId table;
  private final TableMark mark;
  private final boolean isWhole;
  private final Position newest;

  /**
   * @throws aitta.core.codec.MalformedException if the log is damaged
   */
  public SavedRaftLog(SavedState state, TableId table, TableMark mark) {
    this.state = state;
    this.table = table;
    this.mark = mark;
    PersistentState saved = read();
    this.isWhole = saved.state().table() == HardState.Table.WHOLE;
    this.newest =
        saved.entries().isEmpty()
            ? saved.base()
            : saved.entries().get(saved.entries().size() - 1).at();
  }

  private PersistentState read() {
    return new RaftTable(table, state).read(RaftTable.appliedAt(mark));
  }

  public int range() {
    return table.range();
  }

  /** Whether it has all objects, and not a part of them that was on its way. */
  public boolean isWhole() {
    return isWhole;
  }

  /** Whether it has entries that another log of the same range lacks. */
  public boolean isNewerThan(SavedRaftLog other) {
    return newest.compareTo(other.newest) > 0;
  }

  /** Visits all objects, as {@link SavedObjects#visit}. */
  public <E extends Exception> void visit(long millis, SavedObjects.Visitor<E> visitor) throws E {
    PersistentState saved = read();
    try (StoredRows stored = new StoredRows(table, state)) {
      Overlay rows = new Overlay(stored);
      for (Entry entry : saved.entries()) {
        if (entry.at().index() > saved.applied() && entry.content() instanceof Change change) {
          rows.apply(change.takeEffects());
        }
      }
      SavedObjects.visit(rows, millis, visitor);
    }
  }
}
