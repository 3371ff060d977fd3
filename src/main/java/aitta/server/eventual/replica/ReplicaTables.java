package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a replica's current table and the tables that it has replaced. The readable keys of a
 * damaged table are copied (salvaged) into the current one. Replaced tables are deleted once the
 * replica is caught up. Not thread-safe.
 */
final class ReplicaTables {
  /**
   * Describes how a new, empty table was created.
   *
   * @param fresh whether the table was created at ring bootstrap, when the range had no data
   * @param salvaged whether the table will receive the readable keys of a damaged table
   * @param collections the number of the last round of tombstone garbage collection to treat as
   *     applied
   */
  record Origin(boolean fresh, boolean salvaged, long collections) {}

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaGuardian.class);

  private final ReplicaSetup shared;
  private final List<TableId> replaced;
  // The damaged tables whose readable keys are still to be copied. The first of them is being read.
  private final List<TableId> toSalvage = new ArrayList<>();
  private TableId inUse;
  private Origin origin;
  private @Nullable TableSalvage salvage; // Null unless keys are being copied from a damaged table.

  /**
   * Takes over the tables found on disk. If this node is the range's only owner, it resumes copying
   * keys from damaged tables, because no other node has those keys. A table that missed a round of
   * tombstone garbage collection is not copied, since it could resurrect deleted keys.
   *
   * @param tables all tables, oldest first; the last one is in use
   * @param fresh whether the range has never had data; used only if the last table has no events
   *     yet
   */
  ReplicaTables(List<TableId> tables, boolean fresh, ReplicaSetup shared) {
    this.shared = shared;
    this.replaced = new ArrayList<>(tables.subList(0, tables.size() - 1));
    this.inUse = tables.get(tables.size() - 1);
    List<NodeId> owners = shared.ownership().replicaSets().apply(inUse.range()).owners();
    if (owners.equals(List.of(shared.self()))) {
      replaced.stream()
          .filter(old -> collectionsOnDisk(old) >= collectionsOnDisk(inUse))
          .forEach(toSalvage::add);
    }
    this.origin = new Origin(fresh, !toSalvage.isEmpty(), 0);
  }

  TableId inUse() {
    return inUse;
  }

  /**
   * Returns how the current table was created. The result is meaningful only while the table has no
   * events.
   */
  Origin origin() {
    return origin;
  }

  /**
   * Replaces the damaged current table with an empty one, which will receive the keys that are
   * still readable.
   */
  void replaceDamaged(String why) {
    toSalvage.add(inUse);
    replace(why, new Origin(false, true, collectionsOnDisk(inUse)));
  }

  /**
   * Replaces the current table with an empty table, which treats the rounds of tombstone garbage
   * collection up to {@code collections} as applied.
   */
  void replaceOutdated(long collections) {
    toSalvage.clear();
    replace(
        "the replica could resurrect deleted keys, because it missed a tombstone collection",
        new Origin(false, false, collections));
  }

  private void replace(String why, Origin next) {
    LOG.error(
        "Range {}: the local replica (table {}) is dropped and rebuilt from the other owners. Cause: {}",
        inUse.range(),
        inUse,
        why);
    replaced.add(inUse);
    inUse = inUse.next();
    origin = next;
  }

  /**
   * Restarts copying the damaged table from its first key, because a failure of the replica may
   * have lost the keys that were copied last.
   */
  void restartSalvage() {
    salvage =
        toSalvage.isEmpty()
            ? null
            : new TableSalvage(toSalvage.get(0), shared.store(), shared.ranges());
  }

  /**
   * Returns the number of the last round of tombstone garbage collection applied to a table. Events
   * that are only in the journal are ignored.
   */
  private long collectionsOnDisk(TableId table) {
    try {
      return shared
          .store()
          .mark(table)
          .map(mark -> RangeReplicaSerializer.decodeState(mark.note()).collections())
          .orElse(0L);
    } catch (StorageException | MalformedException e) {
      // Assume that no round was applied. The keys copied from this table are then dropped if other
      // owners have garbage-collected any tombstones.
      return 0;
    }
  }

  /**
   * Returns the task that is copying the readable keys of a damaged table, or null if none is
   * running.
   */
  @Nullable TableSalvage salvage() {
    return salvage;
  }

  /** Finishes the salvage of the current damaged table and moves on to the next one, if any. */
  void endSalvage() {
    toSalvage.remove(0);
    restartSalvage();
  }

  /**
   * Deletes the replaced tables, unless one is still being salvaged. Call this only when the
   * replica is caught up.
   */
  void dropReplaced() {
    if (!replaced.isEmpty() && toSalvage.isEmpty()) {
      List<TableId> old = List.copyOf(replaced);
      replaced.clear();
      old.forEach(shared.disk().discard());
    }
  }

  void discardAll() {
    replaced.forEach(shared.disk().discard());
    shared.disk().discard().accept(inUse);
  }
}
