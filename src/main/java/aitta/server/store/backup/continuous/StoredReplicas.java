package aitta.server.store.backup.continuous;

import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.eventual.replica.EventualLiveReplica;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import aitta.server.store.backup.format.NodeIdentity;
import aitta.server.strong.table.StrongLiveReplica;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    Map<TableId, TableMark> marks = node.marks();
    List<LiveReplica> changed = new ArrayList<>();
    try {
      tables(marks.keySet())
          .forEach(
              (part, table) -> {
                TableMark mark = Objects.requireNonNull(marks.get(table));
                LiveReplica replica = openUnlessDropped(table, mark, saved.get(part));
                if (replica != null) {
                  changed.add(replica);
                }
              });
      return changed;
    } catch (RuntimeException e) {
      changed.forEach(LiveReplica::close);
      throw e;
    }
  }

  /**
   * Opens a table, which a handoff can drop at any moment. Its mark would then describe rows that
   * are gone. A dropped table never returns, so the snapshot is intact if the table still exists
   * afterwards.
   */
  private @Nullable LiveReplica openUnlessDropped(
      TableId table, TableMark mark, @Nullable SavedPosition saved) {
    LiveReplica replica;
    try {
      replica = open(table, mark, saved);
    } catch (RuntimeException e) {
      if (isDropped(table)) {
        return null;
      }
      throw e;
    }
    if (replica != null && isDropped(table)) {
      replica.close();
      return null;
    }
    return replica;
  }

  private boolean isDropped(TableId table) {
    return node.rows().mark(table).isEmpty();
  }

  private @Nullable LiveReplica open(TableId table, TableMark mark, @Nullable SavedPosition saved) {
    return table.kind() == TableId.RAFT_LOG
        ? StrongLiveReplica.open(node.rows(), table, mark, saved)
        : EventualLiveReplica.open(node.rows(), table, mark, saved);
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
