package aitta.server.store.backup.format;

import aitta.core.codec.FeatureLevel;
import aitta.server.persistence.state.table.TableId;
import java.util.Set;

/** What both kinds of backup need to know about a running node. */
public interface NodeData {
  Set<TableId> tables();

  ClusterSecrets secrets();

  /**
   * Returns the cluster's feature level. A version of Aitta must support this level to restore the
   * backup.
   */
  FeatureLevel level();

  boolean isDiskFull();

  BackupHistory history();
}
