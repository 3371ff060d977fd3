package aitta.server.store.backup.format;

import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.util.List;

/** One node's replica of a range, as stored in a backup. */
public interface SavedReplica {
  /** Returns the number of rounds of tombstone garbage collection that the replica has applied. */
  long collections();

  /** Returns the keys that the last of these rounds removed. */
  List<DeadKey> forgotten();

  /** Returns the replica's keys. Call this method only once, and before the next range is read. */
  SavedRows rows() throws IOException;
}
