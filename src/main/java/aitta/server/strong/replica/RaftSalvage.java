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

  /** Whether a table is being filled in this way. */
  static boolean isUnfinished(RowStore store, TableId table) {
    return store.get(table, RaftTable.SALVAGED) != null;
  }

  /** Returns the next event once the table has the previous one; null after the last event. */
  @Nullable Event next() {
    try (stored;
        StoredRows copy = new StoredRows(table, store)) {
      if (phase == Phase.OVER) {
        return null;
      } else if (phase == Phase.BEGIN) {
        phase = Phase.FLUSH;
        return first();
      } else if (phase == Phase.FLUSH) {
        store.flush(); // otherwise a crash brings the damaged table back into use
        phase = Phase.COPY;
      }
      if (objects.isOver()) {
        shared.lost().replace(damaged, filled -> {});
        store.flush(); // otherwise a crash brings the damaged table back, and nothing drops it
        phase = Phase.OVER;
        return new SalvageCompleted(RaftFormat.readState(new Input(copy.get(RaftTable.SALVAGED))));
      }
      List<RowChange> changes = new ArrayList<>();
      objects.next(copy).forEach(row -> changes.add(new RowChange(row.name(), row.value())));
      return new ObjectsSalvaged(changes);
    }
  }

  /** A single owner has decided all entries on its disk: those that can be read count. */
  private Event first() {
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
    return new SalvageStarted(base, millis);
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
