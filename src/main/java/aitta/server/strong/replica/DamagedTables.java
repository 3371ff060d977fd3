package aitta.server.strong.replica;

import aitta.core.raft.HardState;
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
 * Decides what happens to the damaged table of a Raft replica. If other owners have the data, an
 * empty table replaces it, which the leader then fills. The only copy of a range is kept until an
 * operator accepts the loss; then {@link RaftSalvage} copies what is readable.
 *
 * <p>Thread-safe, and outlives restarts of the replicas. Its methods block on the disk.
 */
final class DamagedTables {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

  private final RaftSetup setup;
  private final IntFunction<TableId> tables;
  private final Map<Integer, TableId> salvageTargets = new ConcurrentHashMap<>();

  /**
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

  /** Returns the table that a starting replica uses. A salvage that has begun is never undone. */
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
   * Replaces a table if {@code cause} is damage and the table is expendable. Reports a damaged only
   * copy to the operator.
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
    return true;
  }

  boolean isDamagedOnlyCopy(int range) {
    return setup.states().isDamaged(range) && isOnlyCopy(tableInUse(range));
  }

  /** Makes the range's next replica salvage the damaged table. No replica may be running. */
  void acceptLoss(int range) {
    TableId table = tableInUse(range);
    LOG.warn("{}: an operator has accepted the loss of what is damaged", table);
    salvageTargets.put(range, table.next());
    setup.states().noteDamage(range, false);
    setup.states().noteOpened(range, false);
  }

  boolean isOnlyCopy(TableId table) {
    return setup.members().apply(table.range()).owners().equals(List.of(setup.self()))
        && RaftSalvage.exists(setup.store(), table)
        && !isPartialSnapshot(table);
  }

  /** Whether the table is known to be an unfinished snapshot from an owner that has all of it. */
  private boolean isPartialSnapshot(TableId table) {
    try {
      return new RaftTable(table, setup.store()).hardState().table() == HardState.Table.COPYING
          && !RaftSalvage.isUnfinished(setup.store(), table);
    } catch (CorruptionException e) { // a first snapshot counts as applied with its last chunk
      return !setup.members().apply(table.range()).before().isEmpty()
          && RaftSalvage.applied(setup.store(), table) == 0;
    }
  }
}
