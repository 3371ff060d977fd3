package aitta.simulation.disk;

import aitta.server.eventual.replica.PeerPositions;
import aitta.server.node.EngineDisk;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.util.List;
import java.util.Set;

/** The tables of an {@link OpenDisk}. Subclasses say what is known about lost data. */
public abstract class MemoryStorage implements EngineDisk {
  public final OpenDisk disk;
  private final TableDropper dropped;

  public MemoryStorage(OpenDisk disk, TableDropper dropped) {
    this.disk = disk;
    this.dropped = dropped;
  }

  @Override
  public RowStore store() {
    return disk;
  }

  @Override
  public RowStore raftStore() {
    return disk;
  }

  @Override
  public boolean isFull() {
    return false;
  }

  @Override
  public void drop(TableId table) {
    dropped.drop(table);
  }

  /** The simulated journal acknowledges only events that are on disk. */
  @Override
  public boolean isSuspect() {
    return false;
  }

  @Override
  public Set<Integer> replicaRanges() {
    return Set.copyOf(rangesOf(TableId.RANGE));
  }

  public List<Integer> rangesOf(byte kind) {
    return disk.tables().stream()
        .filter(table -> table.kind() == kind)
        .map(TableId::range)
        .toList();
  }

  @Override
  public List<TableId> tablesLike(TableId first) {
    List<TableId> tables =
        disk.tables().stream()
            .filter(table -> table.kind() == first.kind() && table.range() == first.range())
            .toList();
    return tables.isEmpty() ? List.of(first) : tables;
  }

  @Override
  public void restore(PeerPositions positions) {
    // Production saves these positions only periodically, so the replicas must not depend on them.
  }
}
