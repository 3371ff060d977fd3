package aitta.server.store.backup.format;

import java.io.IOException;

/** Replica of a range in a backup. */
public interface SavedReplica {
  /** Number of tombstone garbage collections that the replica has applied. */
  long collections();

  /**
   * Reads its keys, with those that its last collection has deleted. To be called once, before the
   * next range is read.
   */
  SavedRows rows() throws IOException;
}
