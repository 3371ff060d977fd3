package aitta.server.eventual.hint;

import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Tables of a node's hints: the one in use, and damaged ones before it. Readable hints move to the
 * table in use, then the damaged table is deleted. Used by one thread.
 */
final class HintTables {
  private static final int MAX_HINTS = 256;
  private static final int MAX_BYTES = 1 << 20;

  private final RowStore store;
  private final Consumer<String> onUnreadable;
  private final Consumer<TableId> discard;
  private final List<TableId> damaged;
  private TableId inUse;
  private byte[] after = new byte[0]; // last row read from the first damaged table
  private boolean isReadOut;
  private int count;
  private int bytes;

  /**
   * @param tables all tables, in order; the last one is in use
   * @param onUnreadable called once for each place that cannot be read
   * @param discard deletes a table that is no longer needed
   */
  HintTables(
      RowStore store,
      List<TableId> tables,
      Consumer<String> onUnreadable,
      Consumer<TableId> discard) {
    this.store = store;
    this.onUnreadable = onUnreadable;
    this.discard = discard;
    this.inUse = tables.get(tables.size() - 1);
    this.damaged = new ArrayList<>(tables.subList(0, tables.size() - 1));
  }

  TableId inUse() {
    return inUse;
  }

  /** Replaces the damaged table in use with an empty one. */
  void replace() {
    damaged.add(inUse);
    inUse = inUse.next();
    restartSalvage();
  }

  /** Starts reading the damaged table from its beginning, as moved hints may not be on disk. */
  void restartSalvage() {
    after = new byte[0];
    isReadOut = false;
  }

  /** Whether a damaged table may still have hints that the one in use lacks. */
  boolean isSalvaging() {
    return !damaged.isEmpty();
  }

  /**
   * Reads the next few hints from a damaged table, or deletes that table once all are read. The
   * hints of earlier calls must be committed.
   */
  void salvage(BiConsumer<HintId, Hint> keep) {
    TableId table = damaged.get(0);
    if (isReadOut) {
      store.flush(); // The hints must be in the new table on disk before the old one is deleted.
      damaged.remove(0);
      restartSalvage();
      discard.accept(table);
      return;
    }
    count = 0;
    bytes = 0;
    byte[] last =
        new HintRows(store, () -> table, onUnreadable)
            .walk(
                after.length == 0 ? after : HintRows.successor(after),
                null,
                (id, hint, size) -> {
                  keep.accept(id, hint);
                  bytes += size;
                  return ++count < MAX_HINTS && bytes < MAX_BYTES;
                });
    isReadOut = last == null;
    after = last == null ? after : last;
  }
}
