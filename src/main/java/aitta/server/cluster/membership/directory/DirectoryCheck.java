package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Rejects data directories that a node must not use, with messages that tell the operator what to
 * do.
 */
record DirectoryCheck(Path path) {
  IOException inUse(String holder) {
    return new IOException(
        String.format(
            "the data directory %s is in use by %s; stop that process, or set AITTA_DATA_DIR to another"
                + " folder",
            path, holder));
  }

  /** Throws if the directory belongs to another node or cluster. */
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
   * Throws if a directory without an identity file has been used before. Aitta never deletes the
   * identity file while keeping the other files, so such a directory is damaged.
   *
   * @param others files that exist only in a used directory
   */
  void isUnused(AtomicFile identity, List<AtomicFile> others) throws DataDirectoryException {
    for (AtomicFile file : others) {
      if (Files.exists(file.path())) {
        throw new DataDirectoryException(
            identity.path()
                + " is missing although "
                + file.path().getFileName()
                + " exists; restore the missing file, or move the whole data directory away");
      }
    }
  }

  /** Throws if a directory that holds replicas lacks a file that cannot be recreated. */
  void isComplete(List<AtomicFile> files) throws DataDirectoryException {
    for (AtomicFile file : files) {
      if (!Files.exists(file.path())) {
        throw new DataDirectoryException(
            file.path()
                + " is missing although this directory holds data; restore it, or move the data"
                + " directory away and start the node with an empty one to copy the data from"
                + " its peers");
      }
    }
  }
}
