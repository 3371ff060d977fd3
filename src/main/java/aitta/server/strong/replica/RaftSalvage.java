package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.raft.Position;
import aitta.core.strong.Salvage;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Overlay;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.replica.RaftReplica.Event;
import aitta.server.strong.replica.RaftReplica.ObjectsSalvaged;
import aitta.server.strong.replica.RaftReplica.SalvageCompleted;
import aitta.server.strong.replica.RaftReplica.SalvageStarted;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.StoredRows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the readable objects of a damaged table into a new table, one event at a time, and then
 * drops the damaged table. A salvage that is interrupted by a crash starts over.
 *
 * <p>Only the holder of a range's only copy may salvage. The new log starts beyond all earlier
 * entries, so a second owner needs a snapshot of the result. The methods block on disk I/O.
 */
final class RaftSalvage {
  // The newest entries and terms may be unreadable. The new table skips this many indexes and terms
  // so that none is reused, because object versions are derived from them.
  private static final long ENTRIES_SKIPPED = 1 << 20;
  private static final long TERMS_SKIPPED = 1 << 8;

  /**
   * The term to use if the stored term cannot be read. It exceeds every term that elections can
   * reach.
   */
  private static final long UNKNOWN_TERM = 1L << 60;

  /**
   * The applied index to use if the stored index cannot be read. It exceeds every index that a Raft
   * log can reach.
   */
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
  private final Overlay rows; // the damaged table plus its unapplied entries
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

  /**
   * Returns whether copying a damaged table's objects into this table has started but not
   * completed.
   */
  static boolean isUnfinished(RowStore store, TableId table) {
    return store.get(table, RaftTable.SALVAGED) != null;
  }

  /**
   * Returns the next event to persist, or null after the last one. The previous event must have
   * been written to the table.
   */
  @Nullable Event next() {
    try (stored;
        StoredRows copy = new StoredRows(table, store)) {
      if (phase == Phase.OVER) {
        return null;
      } else if (phase == Phase.BEGIN) {
        phase = Phase.FLUSH;
        return first();
      } else if (phase == Phase.FLUSH) {
        store.flush(); // Without this flush, a crash would bring the damaged table back into use.
        phase = Phase.COPY;
      }
      if (objects.isDone()) {
        shared.lost().replace(damaged, filled -> {});
        // Without this flush, a crash would bring the damaged table back, and it would never be
        // dropped.
        store.flush();
        phase = Phase.OVER;
        return new SalvageCompleted(RaftFormat.readState(new Input(copy.get(RaftTable.SALVAGED))));
      }
      List<RowChange> changes = new ArrayList<>();
      objects.next(copy).forEach(row -> changes.add(new RowChange(row.name(), row.value())));
      return new ObjectsSalvaged(changes);
    }
  }

  /**
   * Returns the event that starts the copy. The sole owner of a range commits every entry that
   * reaches its disk, so the copy includes the effects of all readable entries that were not
   * applied yet.
   */
  private Event first() {
    long last = applied(store, damaged);
    long millis = RaftTable.millisIn(readable(RaftTable.MILLIS));
    for (byte[] entry; (entry = readable(RaftTable.row(last + 1))) != null; last++) {
      if (RaftFormat.readEntry(new Input(entry)).content() instanceof Change change) {
        EntryEffects effects = change.effects();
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
    return new SalvageStarted(base, millis);
  }

  /**
   * Returns whether any event has been applied to the table. If the table's record of its last
   * event is corrupt, the result is true.
   */
  static boolean exists(RowStore store, TableId table) {
    try {
      return store.mark(table).orElse(TableMark.NONE).seqNr() > 0;
    } catch (CorruptionException e) {
      return true;
    }
  }

  /**
   * Returns the index of the last entry applied to a table, or an upper bound if that index is
   * unreadable.
   */
  static long applied(RowStore store, TableId table) {
    try {
      return RaftTable.appliedAt(store.mark(table).orElse(TableMark.NONE));
    } catch (CorruptionException e) {
      return UNKNOWN_INDEX + ((long) table.taken() << 32);
    }
  }

  /** Reads a row of the damaged table. Returns null if the row is absent or corrupt. */
  private byte @Nullable [] readable(byte[] row) {
    try {
      return store.get(damaged, row);
    } catch (CorruptionException e) {
      return null;
    }
  }

  private boolean isDamage(RuntimeException e) {
    stored.close(); // a failed scan cannot be reused
    return e instanceof MalformedException
        || e instanceof CorruptionException damage && damage.tables().contains(damaged);
  }
}
