package aitta.server.store.backup.format;

import java.io.IOException;

/** One node's replica of a range, as stored in a backup. */
public interface SavedReplica {
  /** Returns the number of rounds of tombstone garbage collection that the replica has applied. */
  long collections();

  /** Returns a Raft replica's {@link aitta.core.raft.Position#era}, or 0 if none was saved. */
  default long era() {
    return 0;
  }

  /** Returns whether a continuous backup records that the node held the replica, caught up. */
  default boolean isComplete() {
    return false;
  }

  /** Returns those of the rounds whose keys were saved. */
  SavedRounds rounds();

  /** Returns the replica's keys. Call this method only once, and before the next range is read. */
  SavedRows rows() throws IOException;
}
