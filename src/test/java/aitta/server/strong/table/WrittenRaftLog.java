package aitta.server.strong.table;

import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.raft.Write;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Transaction;
import aitta.core.version.Dot;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Log of a range on a disk, written as its owner writes it. */
public final class WrittenRaftLog {
  private final StateStore store;
  private final TableId table;
  private final RaftTable rows;
  private final DecidedRows decided;
  private long events;
  private long last; // index of the last entry

  public WrittenRaftLog(StateStore store, int range) {
    this.store = store;
    this.table = TableId.log(range);
    this.rows = new RaftTable(table, store);
    this.decided = new DecidedRows(new StoredRows(table, store), 0);
    rows.read(TableMark.NONE);
  }

  /** Writes an entry, which is not applied yet. */
  public void append(Consumer<ObjectStore> change) {
    append(HardState.fresh(), change);
  }

  /** Writes an entry while the objects are being copied from another owner. */
  public void appendWhileCopying(Consumer<ObjectStore> change) {
    append(new HardState(1, 1, null, Position.START, HardState.Table.COPYING, false), change);
  }

  private void append(HardState state, Consumer<ObjectStore> change) {
    Transaction entry = new Transaction(decided, last + 1, 1_000, Dot.FIRST_RANDOM);
    change.accept(new ObjectStore(entry));
    EntryEffects effects = entry.effects();
    Position at = new Position(1, 1, last + 1);
    Write write =
        new Write(1, state, Position.START, last, List.of(new Entry(at, new Change(effects))));
    long applied = last;
    last++;
    decided.add(last, effects);
    // With an entry, the effects of those before it are applied.
    apply(rows.event(write, Map.of(), Math.max(0, applied - 1), applied));
    decided.stored(applied);
  }

  private void apply(RowsChanged event) {
    store.apply(
        table, ++events, RaftTable.changesOf(event, table, store, index -> null), event.note());
  }
}
