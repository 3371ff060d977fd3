package aitta.server.persistence;

import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the event journal below a size limit. When the journal exceeds the limit, the checkpointer
 * flushes the RocksDB tables to disk and then deletes the events that those tables have applied
 * from the journal. Writes continue during a checkpoint.
 */
public final class Checkpointer {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

  private final StateStore store;
  private final JournalMonitor journal;
  private final LongSupplier maxBytes;
  private final Map<TableId, Long> deletedTo = new ConcurrentHashMap<>();
  private final AtomicInteger pending = new AtomicInteger();

  /**
   * Creates a checkpointer.
   *
   * @param maxBytes supplies the journal size above which a checkpoint is taken
   */
  public Checkpointer(StateStore store, JournalMonitor journal, LongSupplier maxBytes) {
    this.store = store;
    this.journal = journal;
    this.maxBytes = maxBytes;
  }

  /**
   * Takes a checkpoint if the journal exceeds its limit. Call this every few seconds. It blocks on
   * disk I/O.
   */
  public void checkpointIfNeeded() {
    checkpointAbove(maxBytes.getAsLong());
  }

  /**
   * Takes a checkpoint, and then gives back the journal's preallocated space. Call this when writes
   * have stopped. It blocks on disk I/O.
   */
  public void shrinkJournal() {
    checkpointAbove(0);
    journal
        .shrink()
        .whenComplete((done, failure) -> {
          if (failure != null) {
            LOG.warn("Cannot shrink the event journal; will retry: {}", failure.getMessage());
          }
        });
  }

  /** Takes a checkpoint if the journal exceeds {@code limit} bytes. It blocks on disk I/O. */
  public synchronized void checkpointAbove(long limit) {
    long bytes = journal.bytesInUse();
    if (bytes <= limit || pending.get() > 0) {
      return;
    }
    try {
      store.flush();
    } catch (StorageException e) {
      LOG.error(
          "Checkpoint failed and will be retried; the journal has grown to {} bytes: {}",
          bytes,
          e.getMessage());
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
    LOG.info("Checkpoint flushed {} tables; the event journal had {} bytes", tables, bytes);
  }

  private void deleted(TableId table, long seqNr, @Nullable Throwable failure) {
    if (failure == null) {
      deletedTo.put(table, seqNr);
    } else {
      LOG.error(
          "Cannot delete events of {} up to {} from the journal; will retry: {}",
          table,
          seqNr,
          failure.getMessage());
    }
    pending.decrementAndGet();
  }
}
