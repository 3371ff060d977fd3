package aitta.server.cluster.engine;

import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of one replica of a running node, as a continuous backup reads it. Each engine
 * implements this interface. Not thread-safe.
 */
public interface LiveReplica extends AutoCloseable {
  /** Receives the keys of the snapshot in row order. */
  interface Visitor {
    void visit(byte[] row, Siblings siblings) throws IOException;
  }

  /**
   * Returns the point in the replica's change history just after the last change that this snapshot
   * contains.
   */
  SavedPosition position();

  /** Returns false if the backup must keep the keys that it has, and record only the position. */
  default boolean isReadable() {
    return true;
  }

  /**
   * Returns the keys that a round of tombstone garbage collection deleted, or an empty list if the
   * replica has not kept that round.
   */
  List<DeadKey> collectedKeys(long round);

  /**
   * Returns the sorted row keys of all keys that have changed since the backup reached {@code
   * place}.
   *
   * @return null if backing up all keys is cheaper, or if the replica no longer has that history
   */
  @Nullable Iterable<byte[]> changedSince(SavedPosition place);

  /**
   * Passes keys and their versions to the visitor.
   *
   * @param names the rows to visit, or null to visit all rows
   */
  void visit(@Nullable Iterable<byte[]> names, Visitor visitor) throws IOException;

  @Override
  void close();
}
