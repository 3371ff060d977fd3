package aitta.server.cluster.engine;

import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.util.List;

/**
 * A snapshot of one replica of a running node, as a continuous backup reads it. Each engine
 * implements this interface. Not thread-safe.
 */
public interface LiveReplica extends AutoCloseable {
  /** Receives keys in the order of their rows. */
  interface Visitor {
    void visit(byte[] row, Siblings siblings) throws IOException;
  }

  /** Place behind all that it has. */
  SavedPlace place();

  /** Keys that its last tombstone garbage collection has deleted. */
  List<DeadKey> forgotten();

  /**
   * Names of the rows of all keys that have changed since a place, in their order.
   *
   * @return null if there are too many for a list, or it can't be told any more
   */
  List<byte[]> changedSince(SavedPlace place);

  /**
   * Visits keys.
   *
   * @param names null for all
   */
  void visit(List<byte[]> names, Visitor visitor) throws IOException;

  @Override
  void close();
}
