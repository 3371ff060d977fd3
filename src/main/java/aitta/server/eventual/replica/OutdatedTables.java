package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The tables that a replica has set aside because they missed a tombstone collection. A key that
 * only such a table holds was either deleted or has lost its other copies, and no node can tell
 * which. The tables therefore stay unused until the replica has caught up without them, or until an
 * operator accepts a loss, which merges them. Not thread-safe.
 */
final class OutdatedTables {
  private final RowStore store;
  private final Deque<TableId> unread;
  private byte[] position = RowNames.FIRST_KEY;
  private boolean areNeeded;

  OutdatedTables(List<TableId> tables, RowStore store) {
    this.store = store;
    this.unread = new ArrayDeque<>(tables);
    // A restarted actor still names the tables that it has released.
    unread.removeIf(table -> store.mark(table).isEmpty());
    this.areNeeded = !unread.isEmpty();
  }

  boolean areNeeded() {
    return areNeeded;
  }

  /** Reads one batch of rows. After an exception, the next batch begins with the same row. */
  void mergeBatch(Holes wanted, BiConsumer<Key, Siblings> merge) {
    if (wanted.isEmpty()) {
      unread.clear();
    }
    if (!areNeeded || unread.isEmpty()) {
      return;
    }
    try (RowScan scan = store.scanReadable(unread.element(), position, null)) {
      for (long count = 0, bytes = 0; scan.next(); count++) {
        position = scan.row();
        if (count == TableRepair.BATCH_ROWS || bytes >= TableRepair.BATCH_BYTES) {
          return;
        }
        byte[] value = scan.value();
        bytes += value.length;
        Siblings held = wanted.contains(position) ? readable(value) : Siblings.EMPTY;
        if (!held.isEmpty()) {
          merge.accept(RowNames.keyOf(position), held);
        }
      }
    }
    unread.remove();
    position = RowNames.FIRST_KEY;
  }

  private static Siblings readable(byte[] value) {
    try {
      return StoredSiblings.decode(value).siblings();
    } catch (MalformedException e) {
      return Siblings.EMPTY;
    }
  }

  /** Gives the tables up if their replacement is complete. All events must be committed. */
  void release(boolean isCaughtUp) {
    areNeeded &= !isCaughtUp;
    if (areNeeded && unread.isEmpty()) {
      store.flush();
      areNeeded = false;
    }
  }
}
