package aitta.server.eventual.hint;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.StagedRows;
import aitta.server.persistence.state.table.RowChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Hints that are not on disk yet, and statistics of all hints. Used by one thread; each start of
 * the store's log has its own.
 */
final class HintState {
  /** Changes that are written as one event. */
  record Batch(List<HintId> ids, List<RowChange> changes, byte[] metadata) {}

  private static final int FORMAT = 1;

  private final StagedRows<HintId, Hint> staging = new StagedRows<>();
  private final Map<NodeId, Long> counts = new TreeMap<>();
  private final Set<NodeId> targets = new HashSet<>();
  private final HintWriters writers = new HintWriters();
  private final long maxBytes;
  private long bytes;

  /**
   * @param metadata statistics from the last event; empty for none
   * @param stored number of hints in the table for each target
   * @param maxBytes limit for all hints
   */
  HintState(byte[] metadata, Map<NodeId, Long> stored, long maxBytes) {
    this.maxBytes = maxBytes;
    this.counts.putAll(stored);
    this.targets.addAll(stored.keySet());
    if (metadata.length > 0) {
      Input in = new Input(metadata).expectFormat(FORMAT, "the statistics of hints");
      this.bytes = in.optional().getVarint();
    }
  }

  /** Returns the newest hint that is not on disk yet; null if the table has the newest. */
  Hint pending(HintId id) {
    return staging.pending(id);
  }

  boolean isFull() {
    return bytes >= maxBytes;
  }

  /**
   * Joins siblings into the hint for a target and key.
   *
   * @param current newest hint, pending or on disk; null for none
   */
  void store(HintId id, Hint current, Siblings incoming, long nowMillis) {
    boolean fresh = current == null || current.isDeleted();
    // A hint with empty siblings would be mistaken for a deletion.
    if (fresh ? incoming.isEmpty() : current.siblings().includes(incoming)) {
      return;
    }
    Hint next =
        fresh
            ? new Hint(nowMillis, incoming)
            : new Hint(current.sinceMillis(), current.siblings().join(incoming));
    bytes += next.sizeBound() - (fresh ? 0 : current.sizeBound());
    counts.merge(id.target(), fresh ? 1L : 0L, Long::sum);
    targets.add(id.target());
    staging.stage(id, next, next.sizeBound());
  }

  /**
   * Deletes a hint whose target has acknowledged {@code acknowledged}, unless the hint has grown
   * since. Say A sends C a hint with b1, and meanwhile b2 joins it: C acknowledges b1, and the hint
   * stays.
   *
   * @return false if the hint stays, or was deleted before
   */
  boolean delete(HintId id, Hint current, Siblings acknowledged) {
    if (current == null || current.isDeleted() || !acknowledged.includes(current.siblings())) {
      return false;
    }
    bytes -= current.sizeBound();
    counts.computeIfPresent(id.target(), (target, count) -> count > 1 ? count - 1 : null);
    writers.forget(id.key());
    staging.stage(id, Hint.DELETED, 64);
    return true;
  }

  HintWriters writers() {
    return writers;
  }

  Batch nextBatch(long maxBatchBytes) {
    if (staging.isBusy() || !staging.hasWaiting()) {
      return null;
    }
    List<HintId> ids = new ArrayList<>();
    List<RowChange> changes = new ArrayList<>();
    staging
        .nextBatch(maxBatchBytes)
        .forEach(
            (id, hint) -> {
              ids.add(id);
              changes.add(new RowChange(id.row(), hint.isDeleted() ? null : hint.encode()));
            });
    byte[] metadata = new Output(16).putByte(FORMAT).putVarint(Math.max(0, bytes)).toBytes();
    return new Batch(ids, changes, metadata);
  }

  boolean isWaiting(HintId id) {
    return staging.waiting(id) != null;
  }

  boolean isWriting(HintId id) {
    return staging.isWriting(id);
  }

  void written() {
    staging.written();
  }

  /** Returns the number of hints for each target that has any. */
  Map<NodeId, Long> counts() {
    return Map.copyOf(counts);
  }

  /** Returns all targets that have had hints since the start. The table may still have some. */
  Set<NodeId> targets() {
    return targets;
  }

  /** Returns the bytes that are not on disk yet. */
  long unwrittenBytes() {
    return staging.unwrittenBytes();
  }

  long bytes() {
    return bytes;
  }
}
