package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Transaction;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.Holes.Span;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.replica.RaftReplica.State;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.SnapshotChunk;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs, in place, a table that has lost rows of its Raft log or events of its journal. No object
 * is deleted. Alagappan et al., <em>Protocol-Aware Recovery</em>, FAST 2018.
 *
 * <p>Usually only applied entries are missing, and the log is compacted. Otherwise the replica may
 * have lost a vote or an acknowledged entry. It then recovers from its peers like a replica without
 * a disk, and keeps its objects as an incomplete table until a snapshot overwrites them.
 *
 * <p>The methods block on disk I/O. The holes are closed last, so a crash repeats the repair.
 */
record LogRepair(TableId table, RowStore store) {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);
  private static final Span OBJECTS = new Span(SnapshotChunk.FIRST, SnapshotChunk.END);
  static final Span DETACHED = new Span(new byte[] {0, 'G'}, new byte[] {0, 'G' + 1});
  private static final Span UNUSED_ROW = Span.of(new byte[] {0, 'd'});

  boolean isNeeded() {
    Holes holes = store.holes(table);
    return !holes.isEmpty() && !holes.without(OBJECTS).isEmpty();
  }

  /** Returns whether the table has lost its {@link TableMark}, and then gives it an empty one. */
  boolean resetMarkIfLost() {
    if (!isNeeded()) {
      return false;
    }
    try {
      return store.mark(table).orElse(TableMark.NONE).seqNr() == 0;
    } catch (CorruptionException e) {
      store.apply(table, 0, List.of(), TableMark.NONE.note());
      return true;
    }
  }

  /** Changes rows without a journal event. */
  void write(List<RowChange> changes) {
    if (store.mark(table).isEmpty()) {
      store.apply(table, 0, List.of(), TableMark.NONE.note());
    }
    store.fill(table, UNUSED_ROW, changes);
  }

  /** Stores a detached entry, which is one from behind a gap in this or another owner's journal. */
  void keep(Entry entry) {
    byte[] row = new Output(10).putRaw(DETACHED.from()).putLong(entry.at().index()).toBytes();
    Entry known = unlessLost(row, RaftFormat::readEntry);
    if (known == null || known.at().compareTo(entry.at()) < 0) {
      write(List.of(RowChange.put(row, RaftTable.putEntry(entry).value())));
    }
  }

  /** Applies the detached entries that the objects lack. Only an accepted loss allows this. */
  void applyDetached(Position tableAt) {
    long changed = new RaftTable(table, store).lastChangingEntry();
    // An unfinished snapshot may have brought newer objects.
    apply(DETACHED, tableAt, Math.max(changed, tableAt.index()));
  }

  void delete(Span span) {
    try (RowScan scan = store.scanReadable(table, span.from(), span.to())) {
      while (scan.next()) {
        write(List.of(RowChange.delete(scan.row())));
      }
    }
  }

  /** Rewrites the log, and returns the state that must be persisted before {@link #end}. */
  State begin(State state, boolean hasLostEvents) {
    HardState hard = unlessLost(RaftTable.STATE, RaftFormat::readState);
    Position base = unlessLost(RaftTable.BASE, RaftFormat::readPosition);
    if (base == null || base.index() < state.applied()) {
      Position applied = positionOf(state.applied());
      base = applied != null ? applied : Objects.requireNonNullElse(base, Position.START);
    }
    long last = state.last();
    if (hasLostEvents
        || hard == null
        || base.index() != state.applied()
        || LongStream.rangeClosed(base.index() + 1, last).anyMatch(i -> positionOf(i) == null)) {
      LOG.error(
          "range {}: the Raft log is damaged; recovering from the other owners", table.range());
      hard = Objects.requireNonNullElse(hard, HardState.fresh());
      write(List.of(RaftTable.putHardState(hard.damaged(base))));
      base = applyReadableEntries(state, base);
      last = base.index();
      write(List.of(RaftTable.putHardState(hard.damaged(base))));
    }
    write(List.of(RaftTable.putBase(base)));
    delete(new Span(RaftTable.row(0), RaftTable.row(base.index() + 1)));
    return new State(base.index(), base.index() + 1, last);
  }

  /** Keeps the writes that may exist nowhere else, and returns the newest known position. */
  private Position applyReadableEntries(State state, Position base) {
    Long nextChange = unlessLost(Layout.NEXT_CHANGE, Input::getVarint);
    long applied =
        Math.max(state.applied(), nextChange == null ? 0 : Transaction.entryOf(nextChange - 1));
    if (nextChange == null && store.mark(table).orElseThrow().seqNr() == 0) {
      // Without the mark, only the objects show how recent this table is.
      applied = new RaftTable(table, store).lastChangingEntry();
    }
    Span entries = new Span(RaftTable.row(base.index() + 1), RaftTable.row(Long.MAX_VALUE));
    Position newest = apply(entries, base, applied);
    long index = Math.max(Math.max(newest.index(), state.last()), Math.max(applied, 1));
    return new Position(newest.epoch(), newest.term(), index);
  }

  /** Applies the entries that no newer term has replaced, and returns the newest position. */
  private Position apply(Span entries, Position base, long applied) {
    Position newest = base;
    try (RowScan scan = store.scanReadable(table, entries.from(), entries.to())) {
      while (scan.next()) {
        Entry entry = RaftFormat.readEntry(new Input(scan.value()));
        if (entry.at().compareTo(newest) <= 0) {
          continue;
        }
        newest = entry.at();
        if (newest.index() > applied && entry.content() instanceof Change change) {
          write(
              change.effects().rows().stream()
                  .map(row -> new RowChange(row.name(), row.value()))
                  .toList());
        }
      }
    }
    return newest;
  }

  private @Nullable Position positionOf(long index) {
    return unlessLost(RaftTable.row(index), in -> RaftFormat.readEntry(in).at());
  }

  private <T> @Nullable T unlessLost(byte[] row, Function<Input, T> decode) {
    byte[] value = new RaftTable(table, store).unlessLost(row);
    return value == null ? null : decode.apply(new Input(value));
  }

  /** Closes the holes that existed before {@link #begin}, except those among the objects. */
  void end(Holes repaired) {
    for (Span span : repaired.without(OBJECTS).spans()) {
      store.fill(table, span, List.of());
    }
    store.flush();
  }
}
