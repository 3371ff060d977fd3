package aitta.server.eventual.hint;

import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Tracks a node's current hint table and the damaged tables that it has replaced. The readable
 * hints of a damaged table are copied (salvaged) into the current one, and the damaged table is
 * then deleted. Not thread-safe.
 */
final class HintTables {
  private static final int MAX_HINTS = 256;
  private static final int MAX_BYTES = 1 << 20;

  private final RowStore store;
  private final Consumer<String> onUnreadable;
  private final Consumer<TableId> discard;
  private final List<TableId> damaged;
  private TableId inUse;
  private byte[] after = new byte[0]; // The last row read from the oldest damaged table.
  private boolean isReadOut;
  private int count;
  private int bytes;

  /**
   * Takes over the hint tables found on disk.
   *
   * @param tables all tables, oldest first; the last one is in use
   * @param onUnreadable called once for each row or block that cannot be read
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

  /** Marks the current table as damaged and switches to a new, empty one. */
  void replace() {
    damaged.add(inUse);
    inUse = inUse.next();
    restartSalvage();
  }

  /**
   * Restarts reading the damaged table from its first row, because the hints copied so far may not
   * be durable.
   */
  void restartSalvage() {
    after = new byte[0];
    isReadOut = false;
  }

  /**
   * Returns whether a damaged table may still hold hints that have not been copied to the current
   * table.
   */
  boolean isSalvaging() {
    return !damaged.isEmpty();
  }

  /**
   * Passes the next batch of hints from a damaged table to {@code keep}, or deletes that table once
   * it has been read completely. The caller must have committed the hints from earlier calls.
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
            .scan(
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
