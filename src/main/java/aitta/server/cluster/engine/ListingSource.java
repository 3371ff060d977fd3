package aitta.server.cluster.engine;

import aitta.server.cluster.peer.message.ListingMessage.ListRows;
import java.util.Optional;

/**
 * Gives key listings access to the rows that one engine stores on this node. Implementations are
 * thread-safe.
 */
public interface ListingSource {
  /**
   * Opens a scan of the requested rows of one range.
   *
   * @return empty if this node may lack rows of the range; the caller must then query another owner
   */
  Optional<ListingScan> open(int range, ListRows request);
}
