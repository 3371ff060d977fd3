package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.ring.Acceptor;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.TombstoneCollection;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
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
  // One for each replaced table whose keys are still valid.
  private List<TableSalvage> salvages = List.of();
  private TableId inUse;
  private Origin origin;

  /**
   * Takes over the tables found on disk.
   *
   * @param tables all tables, oldest first; the last one is in use
   * @param fresh whether the range has never had data; used only if the last table has no events
   *     yet
   */
  ReplicaTables(List<TableId> tables, boolean fresh, ReplicaSetup shared) {
    this.shared = shared;
    this.replaced = new ArrayList<>(tables.subList(0, tables.size() - 1));
    this.inUse = tables.get(tables.size() - 1);
    this.origin = new Origin(fresh && replaced.isEmpty(), !replaced.isEmpty(), 0);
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
   * Replaces the damaged current table with one that will receive the keys that are still readable.
   * The new table inherits the votes and the last round of tombstone garbage collection, because
   * the tables of all other owners may be damaged too.
   */
  void replaceDamaged(RangeReplica.Damaged damage) {
    RowStore store = shared.store();
    List<RowChange> inherited = new ArrayList<>();
    boolean hasVotes =
        inherit(
            RowNames.ACCEPTOR, row -> ColdFormat.RECORDS.decode(row, Acceptor.class), inherited);
    inherit(RowNames.COLLECTION, TombstoneCollection::decode, inherited);
    if (damage.lacksEvents() || !hasVotes) {
      replaced.forEach(this::markIncomplete);
      markIncomplete(inUse);
    }
    RangeReplica.State first =
        RangeReplica.State.EMPTY.withCollectionsUpTo(collectionsOnDisk(inUse));
    store.apply(inUse.next(), 0, inherited, RangeReplicaSerializer.encodeState(first));
    replace(
        "is damaged, and is rebuilt from its readable keys and the other owners",
        damage.why(),
        new Origin(false, true, 0));
  }

  private void markIncomplete(TableId table) {
    RowStore store = shared.store();
    try {
      if (store.mark(table).isPresent()) {
        store.fill(
            table,
            Holes.Span.of(RowNames.CAUGHT_UP_IN),
            List.of(RowChange.delete(RowNames.CAUGHT_UP_IN)));
      }
    } catch (CorruptionException e) {
      if (e.stopsWrites()) {
        throw e; // Otherwise the mark is lost, and the table counts as incomplete anyway.
      }
    }
  }

  /** Adds a row of the current table to a list. Returns false if the row is unreadable. */
  private boolean inherit(byte[] name, Consumer<byte[]> decode, List<RowChange> rows) {
    try {
      byte[] value = shared.store().get(inUse, name);
      if (value != null) {
        decode.accept(value);
        rows.add(RowChange.put(name, value));
      }
      return true;
    } catch (CorruptionException | MalformedException e) {
      return false;
    }
  }

  /**
   * Replaces the current table with an empty table, which treats the rounds of tombstone garbage
   * collection up to {@code collections} as applied.
   */
  void replaceOutdated(long collections) {
    replace(
        "is dropped and rebuilt from the other owners",
        "the replica could resurrect deleted keys, because it missed a tombstone collection",
        new Origin(false, false, collections));
  }

  private void replace(String outcome, String why, Origin next) {
    LOG.error(
        "Range {}: the local replica (table {}) {}. Cause: {}", inUse.range(), inUse, outcome, why);
    replaced.add(inUse);
    inUse = inUse.next();
    origin = next;
  }

  /**
   * Restarts copying the damaged tables from their first keys, because a failure of the replica may
   * have lost the keys that were copied last. A table that missed a round of tombstone garbage
   * collection is not copied, since it could resurrect deleted keys.
   */
  void restartSalvage() {
    List<TableId> valid =
        replaced.stream()
            .filter(old -> collectionsOnDisk(old) >= collectionsOnDisk(inUse))
            .toList();
    List<TableId> replacements = valid.stream().map(TableId::next).toList();
    salvages =
        valid.stream()
            .map(old -> new TableSalvage(old, replacements.contains(old), shared))
            .toList();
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
      try {
        return TombstoneCollection.decode(shared.store().get(table, RowNames.COLLECTION)).number();
      } catch (StorageException | MalformedException again) {
        // Assume that no round was applied. The keys copied from this table are then dropped if
        // other owners have garbage-collected any tombstones.
        return 0;
      }
    }
  }

  /**
   * Returns the task that is copying the readable keys of a damaged table, or null if none is
   * running.
   */
  @Nullable TableSalvage salvage() {
    return salvages.isEmpty()
        ? null
        : salvages.stream().filter(one -> !one.isFinished()).findFirst().orElse(null);
  }

  /** Returns whether the current table has replaced a damaged one and has yet to catch up. */
  boolean isRepairing() {
    return !salvages.isEmpty();
  }

  /** Adds the versions of a key that have yet to be copied from a damaged table. */
  Siblings withUncopied(Key key, Siblings current) {
    return salvages.stream().map(one -> one.uncopied(key)).reduce(current, Siblings::join);
  }

  void settle(Key key) {
    salvages.forEach(one -> one.settle(key));
  }

  boolean mayLack(Key key) {
    return salvages.stream()
        .flatMap(TableSalvage::missing)
        .anyMatch(rows -> rows.contains(RowNames.of(key)));
  }

  /** Returns the rows that the current table may still lack because of the damage. */
  List<Holes.Span> findMissing() {
    salvages.forEach(one -> one.update(inUse));
    return salvages.stream()
        .flatMap(TableSalvage::missing)
        .flatMap(rows -> rows.spans().stream())
        .distinct()
        .toList();
  }

  /**
   * Deletes the replaced tables, unless one is still being salvaged. Call this only when the
   * replica is caught up.
   */
  void dropReplaced() {
    if (!replaced.isEmpty() && salvage() == null) {
      salvages = List.of();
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
