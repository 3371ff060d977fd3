package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;

/**
 * The identity of a data directory: which node it belongs to, and whether its data is complete.
 *
 * @param id the random id of this directory; a wiped or copied directory gets a new id
 * @param trust whether the directory holds every write that its node ever acknowledged
 * @param rangesMade whether the initial replicas of all ranges have been created. The flag is
 *     stored in the identity file because, if a separate file were lost, lost replicas would be
 *     mistaken for replicas that were never created.
 */
record DirectoryIdentity(NodeId node, String cluster, String id, Trust trust, boolean rangesMade) {
  /** Whether a directory can be trusted to hold every write that its node ever acknowledged. */
  enum Trust {
    /**
     * The directory is complete: it has been in use since the ring was created, or its replicas
     * have caught up.
     */
    OWN,
    /** The directory was empty when its node entered an existing ring. */
    NEW,
    /**
     * The directory is a copy of another directory, which may have accepted writes since the copy
     * was made.
     */
    COPIED,
    /** The directory may have lost acknowledged writes. */
    INCOMPLETE
  }

  DirectoryIdentity with(String newId, Trust newTrust) {
    return new DirectoryIdentity(node, cluster, newId, newTrust, rangesMade);
  }

  DirectoryIdentity withRangesMade() {
    return new DirectoryIdentity(node, cluster, id, trust, true);
  }
}
