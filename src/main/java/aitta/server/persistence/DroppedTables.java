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
 * Drops RocksDB tables and then deletes their events from the event journal. The drop must reach
 * the disk first; otherwise the table could reappear after a crash without its events. This class
 * is thread-safe, and its methods block on disk I/O.
 */
public final class DroppedTables {
  private static final Logger LOG = LoggerFactory.getLogger(DroppedTables.class);

  private final StateStore store;
  private final Queue<TableId> dropped = new ConcurrentLinkedQueue<>();
  // Drops that failed, typically because the disk was full, and must be retried.
  private final Queue<TableId> failedDrops = new ConcurrentLinkedQueue<>();

  public DroppedTables(StateStore store) {
    this.store = store;
  }

  public void drop(TableId table) {
    try {
      store.drop(table);
      dropped.add(table);
    } catch (StorageException e) {
      LOG.error("Cannot drop the unused table {}; will retry: {}", table, e.getMessage());
      failedDrops.add(table);
    }
  }

  /**
   * Schedules the deletion of journal events whose table no longer exists. Such events are left
   * behind by corruption, or by a crash between dropping a table and deleting its events. Call this
   * after all replicas have recovered.
   *
   * @param found the persistence ids that had events at startup, each with the sequence number up
   *     to which its events were deleted. If that number is above 0, the remaining events cannot
   *     rebuild a missing table.
   */
  public void collectOrphanedEvents(Map<String, Long> found) {
    NavigableSet<TableId> kept = new TreeSet<>(store.tables());
    found.forEach((id, deletedTo) -> {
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

  /**
   * Returns the unused tables that have not been dropped yet or still have events in the journal.
   */
  List<TableId> pending() {
    return Stream.concat(failedDrops.stream(), dropped.stream()).toList();
  }

  /** Retries failed drops, flushes the store once, and deletes the events of all dropped tables. */
  public void deleteEvents(JournalMonitor journal) {
    for (int left = failedDrops.size(); left > 0; left--) {
      drop(failedDrops.poll());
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
      LOG.error("Cannot flush the deletion of tables {}; will retry: {}", gone, e.getMessage());
      dropped.addAll(gone);
      return;
    }
    gone.forEach(table -> deleteEvents(journal, table));
  }

  private void deleteEvents(JournalMonitor journal, TableId table) {
    journal
        .discard(table.persistenceId())
        .whenComplete((done, failure) -> {
          if (failure != null) {
            LOG.error(
                "Cannot delete the events of {}; will retry: {}", table, failure.getMessage());
            dropped.add(table);
          }
        });
  }
}
