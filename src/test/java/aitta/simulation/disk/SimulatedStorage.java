package aitta.simulation.disk;

import aitta.core.ring.Owners;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.LostRaftLogs;
import aitta.simulation.bug.BugHooks;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.stream.Stream;

/**
 * The disk of a {@link aitta.simulation.cluster.SimulatedProcess}, with the faults and planted bugs
 * of its run.
 */
public final class SimulatedStorage extends MemoryStorage {
  private final BugHooks bug;
  private final SimulatedDisk directory;
  private final RaftStorage raft;

  public SimulatedStorage(
      SimulatedNode node, SimulatedCluster cluster, OpenDisk disk, TableDropper dropped) {
    super(disk, dropped);
    this.bug = cluster.bug();
    this.directory = disk.disk();
    this.raft = new RaftStorage(node, cluster, disk);
  }

  public RaftStorage raft() {
    return raft;
  }

  @Override
  public RowStore store() {
    return bug.store(disk);
  }

  @Override
  public RowStore raftStore() {
    return new RaftDisk(disk);
  }

  @Override
  public String id() {
    return directory.incarnation;
  }

  @Override
  public boolean isFresh() {
    return bug.fresh(!directory.isNew && !directory.isCopied && !directory.hasMadeRanges);
  }

  @Override
  public boolean isCopied() {
    return directory.isCopied;
  }

  @Override
  public boolean hasOutdatedHints() {
    return directory.isCopied && bug.forgetsOldHints();
  }

  @Override
  public void trustDirectory() {
    directory.isNew = false;
    directory.isCopied = false;
  }

  @Override
  public TableId logTable(int range) {
    return raft.table(range);
  }

  @Override
  public LostRaftLogs lostLogs(Owners owners) {
    return raft.lostLogs(owners);
  }

  @Override
  public List<Integer> raftRanges(LostRaftLogs lost) {
    return Stream.concat(rangesOf(TableId.RAFT_LOG).stream(), raft.withoutTable().stream())
        .toList();
  }
}
