package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;

/**
 * Identity of a data directory: whose data it holds, and how far that can be trusted.
 *
 * @param id random id of this directory; a wiped or copied one gets a new one
 * @param trust whether the directory holds everything that its node ever acknowledged
 * @param rangesMade whether the first replicas of all ranges were made here. Kept in this file, as
 *     the loss of a separate one would make lost replicas look new.
 */
record DirectoryIdentity(NodeId node, String cluster, String id, Trust trust, boolean rangesMade) {
  /** Trust in a directory to hold everything that its node ever acknowledged. */
  enum Trust {
    /** Complete: used since the ring was made, or its replicas have caught up since. */
    OWN,
    /** Empty when its node took its place in the ring. */
    NEW,
    /** Copied from another directory, which may have been used since. */
    COPIED,
    /** Has lost acknowledged writes. */
    INCOMPLETE
  }

  DirectoryIdentity with(String newId, Trust newTrust) {
    return new DirectoryIdentity(node, cluster, newId, newTrust, rangesMade);
  }

  DirectoryIdentity withRangesMade() {
    return new DirectoryIdentity(node, cluster, id, trust, true);
  }
}
