package aitta.server.backup.format;

import aitta.core.codec.FeatureLevel;

/** What both kinds of backup need to know about a running node. */
public interface NodeData {
  /**
   * Returns the {@link aitta.server.cluster.engine.ReplicaView#epoch} of a range's Raft replica.
   */
  int raftEpoch(int range);

  ClusterSecrets secrets();

  /**
   * Returns the cluster's feature level. A version of Aitta must support this level to restore the
   * backup.
   */
  FeatureLevel level();

  boolean isDiskFull();

  BackupHistory history();
}
