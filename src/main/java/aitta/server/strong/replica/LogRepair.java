package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.strong.row.Rows.Row;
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
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs, in place, a table that has lost rows of its Raft log or events of its journal. Alagappan
 * et al., <em>Protocol-Aware Recovery</em>, FAST 2018.
 *
 * <p>Usually only applied entries are missing, and the log is compacted. Otherwise the replica may
 * have lost a vote or an acknowledged entry, and must recover from its peers. Its objects stay
 * exact as of the last applied entry, where the log now ends. The readable entries are kept as
 * <em>detached</em> entries, which only an accepted loss applies.
 *
 * <p>The methods block on disk I/O. The holes are closed last, so a crash repeats the repair.
 */
record LogRepair(TableId table, RowStore store) {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);
  static final Span OBJECTS = new Span(SnapshotChunk.FIRST, SnapshotChunk.END);
  static final Span DETACHED = new Span(new byte[] {0, 'G'}, new byte[] {0, 'G' + 1});
  static final Span ENTRIES = new Span(RaftTable.row(0), RaftTable.row(Long.MAX_VALUE));
  private static final Span UNUSED_ROW = Span.of(new byte[] {0, 'd'});

  boolean isNeeded() {
    Holes holes = store.holes(table);
    return !holes.isEmpty() && !holes.without(OBJECTS).isEmpty();
  }

  /** Changes rows without a journal event. */
  void write(List<RowChange> changes) {
    if (store.mark(table).isEmpty()) {
      store.apply(table, 0, List.of(), TableMark.NONE.note());
    }
    store.fill(table, UNUSED_ROW, changes);
  }

  /** Stores a detached entry, unless one of a newer term has its index. */
  void keep(Entry entry) {
    byte[] row = new Output(10).putRaw(DETACHED.from()).putLong(entry.at().index()).toBytes();
    Position known = positionIn(row);
    if (known == null || known.compareTo(entry.at()) < 0) {
      write(List.of(RowChange.put(row, Objects.requireNonNull(RaftTable.putEntry(entry).value()))));
    }
  }

  /** Visits the entries that no newer term has replaced, and returns the newest position. */
  Position visit(Span entries, Consumer<Entry> visitor) {
    Position newest = Position.START;
    try (RowScan scan = store.scanReadable(table, entries.from(), entries.to())) {
      while (scan.next()) {
        Entry entry = RaftFormat.readEntry(new Input(scan.value()));
        if (entry.at().compareTo(newest) > 0) {
          newest = entry.at();
          visitor.accept(entry);
        }
      }
    }
    return newest;
  }

  /** Returns the rows that applying an entry writes or deletes. */
  static Stream<Row> rowsOf(Entry entry) {
    if (!(entry.content() instanceof Change change)) {
      return Stream.empty();
    }
    Row millis = new Row(RaftTable.MILLIS, RaftTable.putMillis(change.effects().millis()).value());
    return Stream.concat(change.effects().rows().stream(), Stream.of(millis));
  }

  /**
   * Applies all entries that the objects lack, and returns the index of the newest one they had.
   */
  long applyAllAfter(Position tableAt) {
    // An unfinished snapshot or rebuild may have brought newer objects.
    long had = Math.max(tableAt.index(), new RaftTable(table, store).lastChangingEntry());
    visit(ENTRIES, this::keep);
    visit(
        DETACHED,
        entry -> {
          if (entry.at().index() > had && entry.at().compareTo(tableAt) > 0) {
            write(rowsOf(entry).map(row -> new RowChange(row.name(), row.value())).toList());
          }
        });
    store.flush(); // The journal is about to call the table complete, but lacks these rows.
    return had;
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
    RaftTable rows = new RaftTable(table, store);
    HardState hard = rows.hardState();
    Position at = state.at();
    boolean isExact = !store.hasLostHead(table);
    if (!isExact) {
      at = new Position(0, 0, rows.lastChangingEntry());
    } else if (at.epoch() == 0) { // Release 1.1.0 stores only the index.
      Position known =
          Objects.requireNonNullElse(positionIn(RaftTable.row(at.index())), rows.base());
      isExact = known.index() == at.index();
      at = new Position(known.epoch(), known.term(), at.index());
    }
    long last = state.last();
    if (hasLostEvents
        || !isExact
        || LongStream.rangeClosed(at.index() + 1, last)
            .anyMatch(i -> positionIn(RaftTable.row(i)) == null)) {
      LOG.error(
          "range {}: the Raft log is damaged; recovering from the other owners", table.range());
      visit(ENTRIES, this::keep);
      hard = hard.damaged(Position.newer(at, visit(DETACHED, entry -> {})));
      write(List.of(RaftTable.putHardState(isExact ? hard : hard.table(HardState.Table.COPYING))));
      delete(ENTRIES);
      last = at.index();
    }
    write(List.of(RaftTable.putBase(at)));
    delete(new Span(ENTRIES.from(), RaftTable.row(at.index() + 1)));
    return new State(at, at.index() + 1, last);
  }

  private @Nullable Position positionIn(byte[] row) {
    byte[] entry = new RaftTable(table, store).unlessLost(row);
    return entry == null ? null : RaftFormat.readPosition(new Input(entry));
  }

  /** Closes the holes that existed before {@link #begin}, except those among the objects. */
  void end(Holes repaired) {
    for (Span span : repaired.without(OBJECTS).spans()) {
      store.fill(table, span, List.of());
    }
    store.flush();
  }
}
