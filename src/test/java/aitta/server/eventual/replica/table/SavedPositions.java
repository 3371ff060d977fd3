package aitta.server.eventual.replica.table;

import aitta.core.model.NodeId;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RangeReplicaSerializer;
import java.util.Map;

/**
 * Lets tests in other packages read the peers' sequence numbers from a replica's persisted state.
 */
public final class SavedPositions {
  private SavedPositions() {}

  /**
   * Decodes the last known sequence number of each peer.
   *
   * @param note the encoded replica state that is stored with the table
   */
  public static Map<NodeId, PeerPosition> of(byte[] note) {
    return RangeReplicaSerializer.decodeState(note).peerPositions();
  }
}
