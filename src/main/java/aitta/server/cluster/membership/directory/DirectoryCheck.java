package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Refuses data directories that a node must not use, and says what to do about them. */
record DirectoryCheck(Path path) {
  DataDirectoryException inUse(String holder) {
    return new DataDirectoryException(
        String.format(
            "the data directory %s is in use by %s; stop that one, or set AITTA_DATA_DIR to another"
                + " folder",
            path, holder));
  }

  /** Refuses a directory of another node or cluster. */
  void belongsTo(NodeId node, String cluster, DirectoryIdentity identity)
      throws DataDirectoryException {
    if (!identity.node().equals(node)) {
      throw belongsTo("node " + identity.node(), "node " + node, "AITTA_NODE_ID");
    }
    if (!identity.cluster().equals(cluster)) {
      throw belongsTo(
          "cluster '" + identity.cluster() + "'", "cluster '" + cluster + "'", "AITTA_CLUSTER");
    }
  }

  private DataDirectoryException belongsTo(String owner, String self, String variable) {
    return new DataDirectoryException(
        String.format(
            "the data directory %s belongs to %s, and this is %s; correct %s or set AITTA_DATA_DIR"
                + " to another folder",
            path, owner, self, variable));
  }

  /**
   * Refuses a directory that has lost only its identity file. Aitta never deletes that one alone.
   *
   * @param others files that only a used directory has
   */
  void isUnused(AtomicFile identity, List<AtomicFile> others) throws DataDirectoryException {
    for (AtomicFile file : others) {
      if (Files.exists(file.path())) {
        throw new DataDirectoryException(
            identity.path()
                + " is missing although "
                + file.path().getFileName()
                + " is there; restore it, or move the data directory away as a whole");
      }
    }
  }

  /** Refuses a directory with replicas in which a file is missing that cannot be recreated. */
  void isComplete(List<AtomicFile> files) throws DataDirectoryException {
    for (AtomicFile file : files) {
      if (!Files.exists(file.path())) {
        throw new DataDirectoryException(
            file.path()
                + " is missing although this directory holds data; restore it, or move the data"
                + " directory away as a whole and start the node with an empty one, which its peers"
                + " then fill");
      }
    }
  }
}
