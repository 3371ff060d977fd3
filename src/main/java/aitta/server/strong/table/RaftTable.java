package aitta.server.strong.table;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.core.raft.Promise;
import aitta.core.raft.Write;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Rows.Row;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.persistence.state.table.TableRows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * Rows of a range's log, beside those of its objects, in one table:
 *
 * <ul>
 *   <li>0, e, index (8): an entry, see {@link RaftFormat}
 *   <li>0, h: term, vote and what else an owner must not forget
 *   <li>0, l: number of the last loss that row h has taken into account, see {@link LostRaftLogs}
 *   <li>0, p: what other owners have promised this one
 *   <li>0, s: during a {@link aitta.server.strong.replica.RaftSalvage}, what row h is to be
 *       afterwards
 *   <li>0, z: position before the first entry
 *   <li>0, S, a: time of the last applied entry that has changed something. It lies among the rows
 *       of objects, so that it is copied with them
 * </ul>
 *
 * <p>An entry is written once, as a row. The event that notes it as applied has none of its
 * effects: whoever applies that event to the table takes them from the entry's row, or from memory.
 */
public final class RaftTable {
  public static final byte[] STATE = {0, 'h'};
  private static final byte[] LOSS = {0, 'l'};
  private static final byte[] PROMISES = {0, 'p'};
  public static final byte[] SALVAGED = {0, 's'};
  public static final byte[] BASE = {0, 'z'};
  private static final byte[] ENTRIES = {0, 'e'};
  public static final byte[] MILLIS = {0, 'S', 'a'};

  /** Entries that are dropped together, since each time costs more than an entry. */
  private static final int DROPPED_TOGETHER = 32;

  /** Size from which on entries are dropped at once. */
  private static final int MAX_UNDROPPED_BYTES = 64 << 10;

  private final TableId table;
  private final TableRows store;
  private long first; // index of the first entry on disk, or being written
  private long last; // that of the last one
  private long bytes; // of entries that were written since some were dropped
  private HardState state; // on disk, or being written
  private Map<NodeId, Promise> promises = Map.of(); // on disk, or being written
  private byte[] loss; // to be noted with the next write; null for none

  public RaftTable(TableId table, TableRows store) {
    this.table = table;
    this.store = store;
  }

  /** Reads what the table has. */
  public PersistentState read(TableMark mark) {
    byte[] saved = store.get(table, STATE);
    byte[] base = store.get(table, BASE);
    List<Entry> entries = new ArrayList<>();
    try (RowScan scan = store.scan(table, ENTRIES, endOfEntries())) {
      while (scan.next()) {
        entries.add(RaftFormat.readEntry(new Input(scan.value())));
      }
    }
    byte[] promised = store.get(table, PROMISES);
    promises = promised == null ? Map.of() : RaftFormat.readPromises(new Input(promised));
    Position before = base == null ? Position.START : RaftFormat.readPosition(new Input(base));
    first = before.index() + 1;
    last = before.index() + entries.size();
    state = saved == null ? null : RaftFormat.readState(new Input(saved));
    return new PersistentState(
        state == null ? HardState.fresh() : state, before, entries, appliedAt(mark), promises);
  }

  /** Notes a loss with the next write of the log; false if the table has noted it already. */
  public boolean note(long number) {
    byte[] row = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    loss = Arrays.equals(row, store.get(table, LOSS)) ? null : row;
    return loss != null;
  }

  /** Time of the last entry that has changed something, ms since 1970; 0 for none. */
  public long lastMillis() {
    return millisIn(store.get(table, MILLIS));
  }

  /**
   * Makes a table in place of a damaged one. It has to be flushed before its first event. Else a
   * crash would bring an earlier one into use, and leave events of this one in the journal:
   * whatever gets its name next would take them for its own.
   */
  public static void beginLost(TableId table, RowStore store) {
    if (store.mark(table).isEmpty()) {
      RowChange state = RowChange.put(STATE, RaftFormat.encode(HardState.fresh().lost()));
      store.apply(table, 0, List.of(state), TableMark.NONE.note());
    }
  }

  /** Reads the row {@link #MILLIS}, which may be null. */
  public static long millisIn(byte[] row) {
    return row == null ? 0 : new Input(row).getVarint();
  }

  /** Index of the last entry whose effects the table has after an event. */
  public static long appliedAt(TableMark mark) {
    return mark.note().length == 0 ? 0 : new Input(mark.note()).getVarint();
  }

  /**
   * Makes the event of a write.
   *
   * @param write null to note only what is applied
   * @param known what other owners have promised
   * @param after index of the last entry that was applied before
   * @param applied index of the last one that is applied by this event: decided, and on disk
   */
  public RowsChanged event(Write write, Map<NodeId, Promise> known, long after, long applied) {
    List<RowChange> rows = new ArrayList<>();
    add(write, applied, rows);
    if (write == null || hasNewTerm(known)) {
      add(known, rows);
    }
    return event(rows, after, applied);
  }

  /**
   * Makes an event with a part of another owner's objects.
   *
   * @param write null for none
   * @param whole entry as of which the table is from now on; null before the last part
   * @param applied index of the last entry whose effects the table has then
   */
  public RowsChanged event(Write write, List<RowChange> copied, Position whole, long applied) {
    List<RowChange> rows = new ArrayList<>(copied);
    add(write, applied, rows);
    if (whole != null) {
      replace(whole, rows);
    }
    return event(rows, applied, applied);
  }

  public static RowsChanged event(List<RowChange> rows, long after, long applied) {
    byte[] note = new Output(20).putVarint(applied).putVarint(applied - after).toBytes();
    return new RowsChanged(rows, note);
  }

  /** Under load, promises of entries are written after the last one, not with each. */
  private boolean hasNewTerm(Map<NodeId, Promise> known) {
    for (Map.Entry<NodeId, Promise> one : known.entrySet()) {
      Promise written = promises.get(one.getKey());
      if (written == null || written.term() != one.getValue().term()) {
        return true;
      }
    }
    return false;
  }

  private void add(Map<NodeId, Promise> known, List<RowChange> rows) {
    if (!known.equals(promises)) {
      promises = known;
      rows.add(RowChange.put(PROMISES, RaftFormat.encode(known)));
    }
  }

  private void add(Write write, long applied, List<RowChange> rows) {
    if (write == null) {
      return;
    }
    if (loss != null) {
      rows.add(RowChange.put(LOSS, loss));
      loss = null;
    }
    if (!write.state().equals(state)) {
      state = write.state();
      rows.add(RowChange.put(STATE, RaftFormat.encode(state)));
    }
    for (long index = Math.max(first, write.keep() + 1); index <= last; index++) {
      rows.add(RowChange.delete(row(index)));
    }
    last = Math.min(last, write.keep());
    for (Entry entry : write.entries()) {
      byte[] encoded = RaftFormat.encode(entry);
      rows.add(RowChange.put(row(entry.at().index()), encoded));
      last = entry.at().index();
      bytes += encoded.length;
    }
    long base = write.base().index();
    boolean isDue = base - first >= DROPPED_TOGETHER || bytes >= MAX_UNDROPPED_BYTES || base > last;
    if (isDue && base <= applied) { // else the write is from before a copy of an older table
      drop(write.base(), rows);
    }
  }

  /** Drops all entries: the table is as of another one, which may be older after a loss. */
  private void replace(Position whole, List<RowChange> rows) {
    for (; first <= last; first++) {
      rows.add(RowChange.delete(row(first)));
    }
    rows.add(RowChange.put(BASE, RaftFormat.encode(whole)));
    first = whole.index() + 1;
    last = whole.index();
  }

  /** Drops the entries up to a position. */
  private void drop(Position base, List<RowChange> rows) {
    if (base.index() >= first) {
      rows.add(RowChange.put(BASE, RaftFormat.encode(base)));
      for (; first <= Math.min(last, base.index()); first++) {
        rows.add(RowChange.delete(row(first)));
      }
      first = base.index() + 1;
      last = Math.max(last, base.index());
      bytes = 0;
    }
  }

  /**
   * Returns all rows that an event changes: those of newly applied entries come first.
   *
   * @param known finds the effects of an entry in memory; null for none
   */
  public static List<RowChange> changesOf(
      RowsChanged event, TableId table, RowStore store, LongFunction<EntryEffects> known) {
    Input note = new Input(event.note());
    long applied = note.getVarint();
    List<RowChange> all = new ArrayList<>();
    long millis = 0;
    for (long index = applied - note.getVarint() + 1; index <= applied; index++) {
      EntryEffects inMemory = known.apply(index);
      EntryEffects effects = inMemory == null ? read(table, store, index) : inMemory;
      if (effects != null) {
        millis = effects.millis();
        for (Row row : effects.rows()) {
          all.add(new RowChange(row.name(), row.value()));
        }
      }
    }
    if (millis != 0) {
      all.add(RowChange.put(MILLIS, new Output(10).putVarint(millis).toBytes()));
    }
    all.addAll(event.changes());
    return all;
  }

  /** Reads what an entry does; null for nothing. */
  private static EntryEffects read(TableId table, RowStore store, long index) {
    Entry entry = RaftFormat.readEntry(new Input(store.get(table, row(index))));
    return entry.content() instanceof Change change ? change.takeEffects() : null;
  }

  public static byte[] row(long index) {
    return ByteBuffer.allocate(ENTRIES.length + Long.BYTES).put(ENTRIES).putLong(index).array();
  }

  private static byte[] endOfEntries() {
    return new byte[] {ENTRIES[0], (byte) (ENTRIES[1] + 1)};
  }
}
