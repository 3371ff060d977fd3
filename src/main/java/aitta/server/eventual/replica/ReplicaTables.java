package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tables of a replica: the one in use, and replaced ones before it. Readable data of a damaged
 * table moves to the one in use. Replaced tables are deleted once the replica is caught up. Used by
 * one thread.
 */
final class ReplicaTables {
  /**
   * Origin of a table that has no event yet.
   *
   * @param fresh whether it was made at ring bootstrap, when the range had no data
   * @param salvaged whether it gets the readable data of a damaged table
   * @param collections number of tombstone collections that count as applied
   */
  record Origin(boolean fresh, boolean salvaged, long collections) {}

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaGuardian.class);

  private final ReplicaSetup shared;
  private final List<TableId> replaced;
  private final List<TableId> toSalvage = new ArrayList<>(); // of those; the first is being read
  private TableId inUse;
  private Origin origin;
  private TableSalvage salvage; // null for none

  /**
   * A single owner goes on with a salvage that a restart has broken off, as nobody else has those
   * keys. It leaves out tables that missed a tombstone collection: they would undo deletes.
   *
   * @param tables all tables, in order; the last one is in use
   * @param fresh whether the range never had data, if the last table has no event yet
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

  /** Returns the origin of the table in use, if it has no event yet. */
  Origin origin() {
    return origin;
  }

  /** Replaces the table in use with an empty one, which will receive its readable keys. */
  void replaceDamaged(String why) {
    toSalvage.add(inUse);
    replace(why, new Origin(false, true, collectionsOnDisk(inUse)));
  }

  /** Replaces the table in use with an empty one that counts this many collections as applied. */
  void replaceOutdated(long collections) {
    toSalvage.clear();
    replace("it missed a tombstone collection", new Origin(false, false, collections));
  }

  private void replace(String why, Origin next) {
    LOG.error(
        "range {}: this node's replica, table {}, is dropped and rebuilt from the other owners: {}",
        inUse.range(),
        inUse,
        why);
    replaced.add(inUse);
    inUse = inUse.next();
    origin = next;
  }

  /**
   * Starts the salvage from its beginning, because a failed replica may have lost the last keys.
   */
  void restartSalvage() {
    salvage =
        toSalvage.isEmpty()
            ? null
            : new TableSalvage(toSalvage.get(0), shared.store(), shared.ranges());
  }

  /** Returns the number of a table's last collection, ignoring events that only the journal has. */
  private long collectionsOnDisk(TableId table) {
    try {
      return shared
          .store()
          .mark(table)
          .map(mark -> RangeReplicaSerializer.decodeState(mark.note()).collections())
          .orElse(0L);
    } catch (StorageException | MalformedException e) {
      return 0; // salvaged data is dropped if the others have collected tombstones
    }
  }

  /** Returns the running salvage; null for none. */
  TableSalvage salvage() {
    return salvage;
  }

  /** Ends the running salvage, and starts the next one, if any. */
  void endSalvage() {
    toSalvage.remove(0);
    restartSalvage();
  }

  /**
   * Deletes the replaced tables, unless one is being salvaged. To be called when the replica is
   * caught up.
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
