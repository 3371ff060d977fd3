package aitta.server.strong.replica;

import aitta.core.raft.HardState;
import aitta.core.raft.LogOutline;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.core.raft.Write;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.replica.RaftReplica.EventBatch;
import aitta.server.strong.replica.RaftReplica.State;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.SnapshotChunk;
import java.util.List;
import java.util.Map;

/**
 * Writes a table with the events and the event handler of {@link RaftReplica}, without the actor.
 */
public final class RaftTableWriter {
  private final RowStore store;
  private final TableId table;
  private final PendingEvents events;

  public RaftTableWriter(RowStore store, TableId table) {
    this.store = store;
    this.table = table;
    events = new PendingEvents(table, store, read());
  }

  PersistentState read() {
    return new RaftTable(table, store).read(state().applied());
  }

  State state() {
    return State.of(mark());
  }

  private TableMark mark() {
    return store.mark(table).orElse(TableMark.NONE);
  }

  /**
   * Persists a write that the Raft protocol has requested, and applies the entries up to index
   * {@code committed}.
   */
  public EventBatch write(Write write, long committed) {
    events.add(write);
    events.keepOnly(LogOutline.after(write.base()));
    EventBatch batch = events.next(state(), committed, null, Map.of());
    replay(batch);
    events.written();
    return batch;
  }

  /**
   * Persists one batch of row changes for a snapshot chunk, and returns whether the chunk is now
   * fully installed.
   */
  boolean install(byte[] from, SnapshotChunk chunk) {
    return install(from, chunk, state().applied());
  }

  boolean install(byte[] from, SnapshotChunk chunk, long committed) {
    SnapshotReceiver.ReceivedChunk part = new SnapshotReceiver.ReceivedChunk(from, chunk);
    HardState copying = read().state().table(HardState.Table.COPYING);
    write(new Write(1, copying, read().log().base(), state().last(), List.of()), state().applied());
    replay(events.next(state(), committed, part, Map.of()));
    return events.written().part() == part;
  }

  /** Persists one batch that applies the entries up to {@code base}, and compacts the log. */
  void compact(Position base) {
    events.keepOnly(LogOutline.after(base));
    events.applyCommitted();
    replay(events.next(state(), base.index(), null, Map.of()));
    events.written();
  }

  void replay(EventBatch batch) {
    RaftTable rows = new RaftTable(table, store);
    state().apply(batch, mark().seqNr() + 1, store, table, rows::effectsOf, rows::positionOf);
  }
}
