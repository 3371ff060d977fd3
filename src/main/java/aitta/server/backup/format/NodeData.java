package aitta.server.backup.format;

import aitta.core.codec.FeatureLevel;
import java.io.IOException;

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

  /** Throws if the node's own disk is full, so that a backup never uses up the disk's reserve. */
  default void checkDisk() throws IOException {
    if (isDiskFull()) {
      throw new IOException("the disk is full");
    }
  }

  BackupHistory history();
}
