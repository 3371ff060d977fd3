package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.feed.Place;
import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.Salvage;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Overlay;
import aitta.core.strong.row.Rows.Row;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.StoredRows;
import java.util.ArrayList;
import java.util.List;

/**
 * Fills a log's table with what can be read of the damaged one before it, event by event. That one
 * is dropped at the end; a salvage that a crash has broken off begins again. Only for the single
 * owner of a range: others would have other objects as of the same entry. Waits for the disk.
 */
final class RaftSalvage {
  // Entries and terms may be lost. Their numbers must not come again, as versions are made of them.
  private static final long ENTRIES_SKIPPED = 1 << 20;
  private static final long TERMS_SKIPPED = 1 << 8;

  /** Replaces a term that cannot be read. It exceeds every term that elections can reach. */
  private static final long UNKNOWN_TERM = 1L << 60;

  /** The same for an index. */
  private static final long UNKNOWN_INDEX = 1L << 42;

  private enum Phase {
    BEGIN,
    FLUSH,
    COPY,
    OVER
  }

  private final TableId table;
  private final TableId damaged;
  private final RaftSetup shared;
  private final RowStore store;
  private final StoredRows stored;
  private final Overlay rows; // with the entries that were not applied yet
  private final Salvage objects;
  private Phase phase;

  RaftSalvage(TableId table, RaftSetup shared) {
    this.table = table;
    this.shared = shared;
    damaged = new TableId(table.kind(), table.range(), table.taken() - 1);
    store = shared.store();
    stored = new StoredRows(damaged, store);
    rows = new Overlay(stored);
    objects = new Salvage(rows, this::isDamage);
    phase = exists(store, damaged) ? Phase.BEGIN : Phase.COPY;
  }

  /** The table after this one if a salvage is known to have begun: that is not taken back. */
  static TableId tableInUse(RowStore store, TableId table) {
    try {
      return store.mark(table.next()).isPresent() ? table.next() : table;
    } catch (CorruptionException e) {
      return table;
    }
  }

  /** Whether a table is being filled in this way. */
  static boolean isUnfinished(RowStore store, TableId table) {
    return store.get(table, RaftTable.SALVAGED) != null;
  }

  /** Makes the next event, once the table has the one before; null after the last one. */
  RowsChanged next() {
    try (stored;
        StoredRows copy = new StoredRows(table, store)) {
      if (phase == Phase.OVER) {
        return null;
      } else if (phase == Phase.BEGIN) {
        phase = Phase.FLUSH;
        return first();
      } else if (phase == Phase.FLUSH) {
        store.flush(); // else a crash brings the damaged table back into use
        phase = Phase.COPY;
      }
      List<RowChange> changes = new ArrayList<>();
      if (objects.isOver()) {
        shared.lost().replace(damaged, filled -> {});
        store.flush(); // else a crash brings it back, and nobody drops it again
        changes.add(RowChange.put(RaftTable.STATE, copy.get(RaftTable.SALVAGED)));
        changes.add(RowChange.delete(RaftTable.SALVAGED));
        phase = Phase.OVER;
      } else {
        objects.next(copy).forEach(row -> changes.add(new RowChange(row.name(), row.value())));
      }
      long applied = RaftTable.appliedAt(store.mark(table).orElseThrow());
      return RaftTable.event(changes, applied, applied);
    }
  }

  /** A single owner has decided all entries on its disk: those that can be read count. */
  private RowsChanged first() {
    long last = applied(store, damaged);
    long millis = RaftTable.millisIn(readable(RaftTable.MILLIS));
    for (byte[] entry; (entry = readable(RaftTable.row(last + 1))) != null; last++) {
      if (RaftFormat.readEntry(new Input(entry)).content() instanceof Change change) {
        EntryEffects effects = change.takeEffects();
        rows.apply(effects);
        millis = effects.millis();
      }
    }
    byte[] state = readable(RaftTable.STATE);
    long term =
        state == null
            ? UNKNOWN_TERM + ((long) table.taken() << 44)
            : RaftFormat.readState(new Input(state)).term() + TERMS_SKIPPED;
    int epoch = shared.members().apply(table.range()).epoch();
    Position base = new Position(epoch, term, last + ENTRIES_SKIPPED);
    Row places = ChangeIndex.forgetBefore(Place.behind(base.index())); // no delete tells of a loss
    List<RowChange> changes =
        List.of(
            RowChange.put(places.name(), places.value()),
            RowChange.put(RaftTable.STATE, state(base, HardState.Table.COPYING)),
            RowChange.put(RaftTable.SALVAGED, state(base, HardState.Table.WHOLE)),
            RowChange.put(RaftTable.BASE, RaftFormat.encode(base)),
            RowChange.put(RaftTable.MILLIS, new Output(10).putVarint(millis).toBytes()));
    return RaftTable.event(changes, base.index(), base.index());
  }

  private static byte[] state(Position base, HardState.Table table) {
    return RaftFormat.encode(
        new HardState(base.epoch(), base.term(), null, Position.START, table, false));
  }

  /** Whether a table has had an event, even if its mark cannot be read. */
  static boolean exists(RowStore store, TableId table) {
    try {
      return store.mark(table).orElse(TableMark.NONE).seqNr() > 0;
    } catch (CorruptionException e) {
      return true;
    }
  }

  /** Index of the last entry that a table has applied; one behind it if that cannot be read. */
  static long applied(RowStore store, TableId table) {
    try {
      return RaftTable.appliedAt(store.mark(table).orElse(TableMark.NONE));
    } catch (CorruptionException e) {
      return UNKNOWN_INDEX + ((long) table.taken() << 32);
    }
  }

  /** Reads a row of the damaged table; null if there is none, or it cannot be read. */
  private byte[] readable(byte[] row) {
    try {
      return store.get(damaged, row);
    } catch (CorruptionException e) {
      return null;
    }
  }

  private boolean isDamage(RuntimeException e) {
    stored.close(); // a scan that has failed is of no more use
    return e instanceof MalformedException
        || e instanceof CorruptionException damage && damage.tables().contains(damaged);
  }
}
