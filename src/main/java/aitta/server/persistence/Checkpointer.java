package aitta.server.persistence;

import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the journal short. When it exceeds its limit, the tables are flushed to disk, and events
 * that they contain are deleted from the journal. Writes go on meanwhile.
 */
public final class Checkpointer {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

  private final StateStore store;
  private final JournalMonitor journal;
  private final long maxBytes;
  private final Map<TableId, Long> deletedTo = new ConcurrentHashMap<>();
  private final AtomicInteger pending = new AtomicInteger();

  /**
   * @param maxBytes size above which the journal is shortened
   */
  public Checkpointer(StateStore store, JournalMonitor journal, long maxBytes) {
    this.store = store;
    this.journal = journal;
    this.maxBytes = maxBytes;
  }

  /**
   * Shortens the journal if needed. To be called every few seconds, never by two threads at once;
   * blocks on the disk.
   */
  public void look() {
    long bytes = journal.bytesInUse();
    if (bytes <= maxBytes || pending.get() > 0) {
      return;
    }
    try {
      store.flush();
    } catch (StorageException e) {
      LOG.error("Cannot shorten the journal of {} bytes: {}", bytes, e.getMessage());
      return;
    }
    deletedTo.keySet().retainAll(store.tables());
    int tables = 0;
    for (TableId table : store.tables()) {
      long flushed = store.flushedSeqNr(table);
      if (flushed > deletedTo.getOrDefault(table, 0L)) {
        tables++;
        pending.incrementAndGet();
        journal
            .delete(table.persistenceId(), flushed)
            .whenComplete((done, failure) -> deleted(table, flushed, failure));
      }
    }
    LOG.info("Flushed {} tables; the journal had {} bytes", tables, bytes);
  }

  private void deleted(TableId table, long seqNr, Throwable failure) {
    if (failure == null) {
      deletedTo.put(table, seqNr);
    } else {
      LOG.error(
          "Cannot delete events of {} up to {} from the journal, trying again: {}",
          table,
          seqNr,
          failure.getMessage());
    }
    pending.decrementAndGet();
  }
}
