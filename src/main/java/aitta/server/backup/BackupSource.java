package aitta.server.backup;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.server.backup.continuous.ContinuousBackup;
import aitta.server.backup.format.BackupHistory;
import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.full.NodeBackup;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * Gives backups access to this node's data.
 *
 * @param checkReplayed throws if the journal has not been fully replayed into the state store,
 *     because a backup would then miss acknowledged writes
 */
public record BackupSource(
    StateStore store,
    IntUnaryOperator raftEpochs,
    DataDirectory directory,
    Supplier<ClusterView> views,
    Runnable checkReplayed,
    BackupHistory history)
    implements ContinuousBackup.Source, NodeBackup.Source {
  @Override
  public Path checkpoint() {
    checkReplayed.run();
    return store.checkpoint();
  }

  @Override
  public Set<TableId> tables() {
    return store.tables();
  }

  @Override
  public SortedMap<TableId, TableMark> marks() {
    checkReplayed.run();
    return store.marks();
  }

  @Override
  public RowStore rows() {
    return store;
  }

  @Override
  public List<String> members() {
    return views.get().knownRing().members().keySet().stream().map(NodeId::value).sorted().toList();
  }

  @Override
  public FeatureLevel level() {
    return views.get().level();
  }

  @Override
  public int raftEpoch(int range) {
    return raftEpochs.applyAsInt(range);
  }

  @Override
  public ClusterSecrets secrets() {
    byte[] kept = Uncheck.get(directory::settings).orElse(new byte[0]);
    return new ClusterSecrets(views.get().secrets(), kept);
  }

  @Override
  public boolean isDiskFull() {
    return store.diskSpace().full();
  }

  /** A backup stops at the first corrupt table, so all tables are verified. */
  @Override
  public void failed(@Nullable Throwable failure) {
    store.suspectAfter(failure);
  }
}
