package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.server.eventual.replica.table.BucketIndex;
import aitta.server.eventual.replica.table.ChangeIndex;
import aitta.server.eventual.replica.table.KeyIndex;
import aitta.server.eventual.replica.table.ReplicaMetadata;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.persistence.ByteBudget;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.RowChange;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes what has changed in a replica, one event after the other. What changes while one is being
 * written is the next one. Counts the bytes that wait against the node's budget. Used by one
 * thread; each start of the replica's log has its own.
 */
final class EventWriter {
  /** Indexes whose rows are written in the same event as the keys, so they agree after a crash. */
  record Indexes(KeyIndex keys, BucketIndex buckets, ChangeIndex changes) {}

  private static final long MAX_BATCH_BYTES = 4L << 20;

  private final ReplicaState state;
  private final Indexes indexes;
  private final PendingAcknowledgements pending;
  private final MetadataWriter metadata;
  private final ByteBudget budget;
  private final Consumer<Supplier<RowsChanged>> log;
  private ReplicaState.Batch writing; // null for none
  private Map<Key, StoredSiblings> writingSiblings = Map.of(); // of that one
  private long budgeted;
  private boolean holds;

  /**
   * @param log writes an event, which is made once the current message is done
   */
  EventWriter(
      ReplicaState state,
      Indexes indexes,
      PendingAcknowledgements pending,
      MetadataWriter metadata,
      ByteBudget budget,
      Consumer<Supplier<RowsChanged>> log) {
    this.state = state;
    this.indexes = indexes;
    this.pending = pending;
    this.metadata = metadata;
    this.budget = budget;
    this.log = log;
  }

  /** Writes no further event until {@link #release}, so that the next one has all changes. */
  void hold() {
    holds = true;
  }

  void release() {
    holds = false;
    next();
  }

  /** Returns what waits for the next event. */
  ReplicaState state() {
    return state;
  }

  /** Returns the acknowledgements that wait for events. */
  PendingAcknowledgements pending() {
    return pending;
  }

  /** Writes the next event, unless there is nothing to write, or one is being written. */
  void next() {
    chargeBudget();
    ReplicaState.Batch batch = holds ? null : state.nextBatch(MAX_BATCH_BYTES);
    if (batch == null) {
      return;
    }
    writing = batch;
    long event = pending.seqNr() + 1;
    writingSiblings = StoredSiblings.of(batch.after(), event);
    indexes.changes().writing(event, !writingSiblings.isEmpty());
    Map<Key, StoredSiblings> stored = writingSiblings;
    List<RowChange> rows = indexes.keys().rows(batch, stored);
    pending.writing(batch);
    ReplicaMetadata saved = metadata.next(batch.statistics());
    log.accept(
        () -> {
          rows.addAll(indexes.buckets().rows(batch));
          rows.addAll(indexes.changes().rows(stored, batch.before()));
          return new RowsChanged(rows, saved.encode());
        });
  }

  /** Reports that the event is in the store, and returns the siblings that were in it. */
  Map<Key, StoredSiblings> written() {
    state.written();
    metadata.written(writing);
    indexes.changes().written();
    Map<Key, StoredSiblings> written = writingSiblings;
    writing = null;
    writingSiblings = Map.of();
    chargeBudget();
    return written;
  }

  private void chargeBudget() {
    long now = state.unwrittenBytes();
    budget.use(now - budgeted);
    budgeted = now;
  }

  /** Writes no more, as the log has failed or the table is replaced. */
  void close() {
    budget.use(-budgeted);
    budgeted = 0;
  }
}
