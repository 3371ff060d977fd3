package aitta.server.strong.table;

import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.raft.Write;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Transaction;
import aitta.core.version.Dot;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.replica.RaftTableWriter;
import java.util.List;
import java.util.function.Consumer;

/** Log of a range on a disk, written as its owner writes it. */
public final class WrittenRaftLog {
  private final RaftTableWriter writer;
  private final DecidedRows decided;
  private long last; // index of the last entry

  public WrittenRaftLog(StateStore store, int range) {
    TableId table = TableId.log(range);
    this.writer = new RaftTableWriter(store, table);
    this.decided = new DecidedRows(new StoredRows(table, store), 0);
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
    writer.write(write, applied);
    decided.stored(applied);
  }
}
