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

/**
 * A test fixture that writes a range's Raft log to a store, in the same format as a running
 * replica.
 */
public final class WrittenRaftLog {
  private final RaftTableWriter writer;
  private final CommittedRows decided;
  private int epoch = 1;
  private long term = 1;
  private long last; // index of the last entry

  public WrittenRaftLog(StateStore store, int range) {
    TableId table = TableId.log(range);
    this.writer = new RaftTableWriter(store, table);
    this.decided = new CommittedRows(new StoredRows(table, store), 0);
  }

  /** Sets the epoch and the term of the following entries. */
  public void continueIn(int nextEpoch, long nextTerm) {
    epoch = nextEpoch;
    term = nextTerm;
  }

  /** Appends an entry without applying it. */
  public void append(Consumer<ObjectStore> change) {
    append(HardState.fresh(), change);
  }

  /** Appends an entry and marks the table as being in the middle of a snapshot installation. */
  public void appendWhileCopying(Consumer<ObjectStore> change) {
    append(
        new HardState(1, 1, null, Position.START, HardState.Table.COPYING, HardState.Loss.NONE),
        change);
  }

  private void append(HardState state, Consumer<ObjectStore> change) {
    Transaction entry = new Transaction(decided, last + 1, 1_000, Dot.FIRST_RANDOM);
    change.accept(new ObjectStore(entry));
    EntryEffects effects = entry.effects();
    Position at = new Position(epoch, term, last + 1);
    Write write =
        new Write(1, state, Position.START, last, List.of(new Entry(at, new Change(effects))));
    long applied = last;
    last++;
    decided.add(last, effects);
    // Each append also applies all earlier entries.
    writer.write(write, applied);
    decided.stored(applied);
  }
}
