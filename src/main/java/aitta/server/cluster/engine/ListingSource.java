package aitta.server.cluster.engine;

import aitta.server.cluster.peer.message.ListingMessage.ListRows;
import java.util.Optional;

/** The rows that one engine stores on this node, as listings read them. Thread-safe. */
public interface ListingSource {
  /**
   * Opens a scan of the requested rows of one range.
   *
   * @return empty if this node may lack rows of the range, so that another owner must be asked
   */
  Optional<ListingScan> open(int range, ListRows request);
}
