package aitta.server.backup.continuous;

import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.eventual.replica.EventualLiveReplica;
import aitta.server.eventual.replica.table.SavedReplicas;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableDroppedException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.StrongLiveReplica;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives a continuous backup access to all replicas of a running node.
 *
 * @param name the name of the backup
 */
record StoredReplicas(ContinuousBackup.Source node, NodeIdentity identity, String name)
    implements IncrementSaver.Source {

  /**
   * Returns the newest table of each replica, keyed by {@link SavedPosition#part(int, boolean)},
   * which identifies the range and the engine.
   */
  private static Map<Integer, TableId> tables(Set<TableId> all) {
    Map<Integer, TableId> newest = new TreeMap<>();
    for (TableId table : all) { // The tables are sorted, so a newer table replaces an older one.
      if (table.kind() != TableId.HINTS) {
        newest.put(SavedPosition.part(table.range(), table.kind() == TableId.RAFT_LOG), table);
      }
    }
    return newest;
  }

  @Override
  public List<LiveReplica> changed(Map<Integer, SavedPosition> saved) {
    List<LiveReplica> changed = new ArrayList<>();
    try {
      tables(node.marks().keySet())
          .forEach((part, table) -> open(table, saved.get(part)).ifPresent(changed::add));
      return changed;
    } catch (RuntimeException e) {
      changed.forEach(LiveReplica::close);
      throw e;
    }
  }

  private Optional<LiveReplica> open(TableId table, @Nullable SavedPosition saved) {
    boolean isStrong = table.kind() == TableId.RAFT_LOG;
    // A restore merges all eventual replicas, so it does not matter which of them are owners.
    int epoch = isStrong ? node.raftEpoch(table.range()) : ReplicaView.NO_EPOCH;
    RowScan rows = node.rows().scan(table, new byte[0], null);
    try {
      return isStrong
          ? RaftTables.view(rows, epoch).passTo(view -> StrongLiveReplica.open(table, view, saved))
          : SavedReplicas.view(rows, epoch)
              .passTo(view -> EventualLiveReplica.open(table, view, saved));
    } catch (TableDroppedException e) {
      return Optional.empty(); // Its keys have moved to another table, which is backed up instead.
    }
  }

  @Override
  public Set<Integer> parts() {
    return tables(node.tables()).keySet();
  }

  @Override
  public ClusterSecrets secrets() {
    return node.secrets();
  }

  @Override
  public Manifest manifest(String fileName, Instant since) {
    return identity.manifest(
        name, since.toString(), node.members(), List.of(), fileName, node.level());
  }
}
