package aitta.server.strong.replica;

import aitta.core.raft.HardState;
import aitta.core.raft.Members;
import aitta.server.persistence.Damage;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.RaftTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what happens to the damaged table of a Raft replica. If other owners have the data, the
 * table is replaced by an empty table, which the leader then fills. If the table is the only copy
 * of its range, it is kept until an operator accepts the data loss. {@link RaftSalvage} then copies
 * the readable objects into a new table.
 *
 * <p>This class is thread-safe and outlives restarts of the replicas. Its methods block on disk
 * I/O.
 */
final class DamagedTables {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

  private final RaftSetup setup;
  private final IntFunction<TableId> tables;
  private final Map<Integer, TableId> salvageTargets = new ConcurrentHashMap<>();

  /**
   * Creates the handler for all replicas of a node.
   *
   * @param tables returns the current table of a range, according to the node's storage
   */
  DamagedTables(RaftSetup setup, IntFunction<TableId> tables) {
    this.setup = setup;
    this.tables = tables;
  }

  static String describe(int range) {
    return "the only copy of range %d is damaged; restore a backup, or repair with accept-loss=true"
        .formatted(range);
  }

  /**
   * Returns the table that a starting replica must use. If a {@link RaftSalvage} of a damaged table
   * has begun, this is the new table into which the readable objects are copied.
   */
  TableId tableInUse(int range) {
    TableId table = tables.apply(range);
    try {
      TableId next = table.next();
      return isSalvageTarget(next) || setup.store().mark(next).isPresent() ? next : table;
    } catch (CorruptionException e) {
      return table;
    }
  }

  boolean isSalvageTarget(TableId table) {
    return table.equals(salvageTargets.get(table.range()));
  }

  /**
   * Replaces a table with an empty one if {@code cause} indicates data corruption and the table can
   * be rebuilt. If the table is the only copy, reports the corruption to the operator instead.
   *
   * @param isExpendable whether other owners can rebuild the table
   * @return whether the table was replaced
   */
  boolean replace(TableId table, Throwable cause, BooleanSupplier isExpendable) {
    int range = table.range();
    if (!Damage.isDamageOfDisk(cause)) {
      return false;
    }
    if (!isExpendable.getAsBoolean()) {
      if (isOnlyCopy(table) && !setup.states().isDamaged(range)) {
        LOG.error(describe(range), cause);
        setup.states().noteDamage(range, true);
      }
      return false;
    }
    LOG.error(
        "range {}: this node's log, table {}, is dropped and rebuilt from the other owners: {}",
        range,
        table,
        cause.getMessage());
    setup.lost().replace(table, next -> RaftTable.beginLost(next, setup.store()));
    setup.store().flush();
    setup.states().noteDamage(range, false);
    return true;
  }

  boolean isDamagedOnlyCopy(int range) {
    return setup.states().isDamaged(range) && isOnlyCopy(tableInUse(range));
  }

  /**
   * Makes the range's replica copy the readable objects of its damaged table into a new table when
   * it next starts. The replica must not be running.
   */
  void acceptLoss(int range) {
    TableId table = tableInUse(range);
    LOG.warn(
        "An operator has accepted data loss for the damaged table {}; salvaging its readable objects",
        table);
    salvageTargets.put(range, table.next());
    setup.states().noteDamage(range, false);
    setup.states().noteOpened(range, false);
  }

  /**
   * Returns whether no other owner is sure to have the table's data. When a sole owner gets a
   * second one, only the following epoch shows that the second owner has its copy.
   */
  boolean isOnlyCopy(TableId table) {
    Members members = setup.members().apply(table.range());
    return (members.owners().equals(List.of(setup.self())) || members.wasSoleOwner(setup.self()))
        && RaftSalvage.exists(setup.store(), table)
        && !isPartialSnapshot(table);
  }

  /**
   * Returns whether the table is known to hold a partly installed Raft snapshot. The node that sent
   * the snapshot still has the complete data.
   */
  private boolean isPartialSnapshot(TableId table) {
    try {
      return new RaftTable(table, setup.store()).hardState().table() == HardState.Table.COPYING
          && !RaftSalvage.isUnfinished(setup.store(), table);
      // The hard state (term and vote) is unreadable, so use the applied index instead. A new
      // owner's applied index stays 0 until its first snapshot is complete.
    } catch (CorruptionException e) {
      return !setup.members().apply(table.range()).previousOwners().isEmpty()
          && RaftSalvage.applied(setup.store(), table) == 0;
    }
  }
}
