package aitta.server.cluster.engine;

import aitta.server.cluster.peer.message.ListingMessage.ListRows;
import java.util.Optional;

/**
 * Reads the rows that one storage engine holds on this node, in order to list keys. Implementations
 * are thread-safe.
 */
public interface ListingSource {
  /**
   * Opens a scan of the requested rows of one range.
   *
   * @return empty if this node may lack rows of the range; the caller must then query another owner
   */
  Optional<ListingScan> open(int range, ListRows request);
}
