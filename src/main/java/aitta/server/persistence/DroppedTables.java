package aitta.server.persistence;

import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops tables, and then their events in the journal. A table must be gone from the disk before its
 * events are, or it could be found again without them. Safe for use by many threads; blocks on the
 * disk.
 */
public final class DroppedTables {
  private static final Logger LOG = LoggerFactory.getLogger(DroppedTables.class);

  private final StateStore store;
  private final Queue<TableId> dropped = new ConcurrentLinkedQueue<>();
  private final Queue<TableId> refused = new ConcurrentLinkedQueue<>(); // by a full disk

  public DroppedTables(StateStore store) {
    this.store = store;
  }

  public void drop(TableId table) {
    try {
      store.drop(table);
      dropped.add(table);
    } catch (StorageException e) {
      LOG.error("Cannot drop the unused table {} yet: {}", table, e.getMessage());
      refused.add(table);
    }
  }

  /**
   * Finds events without a table, as damage or a crash between the two steps leaves them, and has
   * them deleted. To be called once all replicas have been recovered.
   *
   * @param found persistence ids with events at the start, each with the number up to which earlier
   *     events were deleted. Those exist only in the table, so without it the later ones are
   *     useless.
   */
  public void takeUp(Map<String, Long> found) {
    NavigableSet<TableId> kept = new TreeSet<>(store.tables());
    found.forEach(
        (id, deletedTo) -> {
          TableId table = TableId.parse(id);
          TableId next = kept.higher(table);
          boolean isReplaced =
              next != null && next.kind() == table.kind() && next.range() == table.range();
          boolean isCut = table.kind() != TableId.HINTS && deletedTo > 0;
          if (!kept.contains(table) && (isReplaced || isCut)) {
            dropped.add(table);
          }
        });
  }

  /** Unused tables that are still there, or have events in the journal. */
  List<TableId> waiting() {
    return Stream.concat(refused.stream(), dropped.stream()).toList();
  }

  /** Deletes the events of all dropped tables, with one flush for all. */
  public void forget(JournalMonitor journal) {
    for (int left = refused.size(); left > 0; left--) {
      drop(refused.poll());
    }
    List<TableId> gone = new ArrayList<>();
    for (TableId table = dropped.poll(); table != null; table = dropped.poll()) {
      gone.add(table);
    }
    if (gone.isEmpty()) {
      return;
    }
    try {
      store.flush();
    } catch (StorageException e) {
      LOG.error("Tables {} are not dropped from the disk yet: {}", gone, e.getMessage());
      dropped.addAll(gone);
      return;
    }
    gone.forEach(table -> forget(journal, table));
  }

  private void forget(JournalMonitor journal, TableId table) {
    journal
        .discard(table.persistenceId())
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.error("Cannot delete the events of {} yet: {}", table, failure.getMessage());
                dropped.add(table);
              }
            });
  }
}
