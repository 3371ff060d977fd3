package aitta.server.eventual.replica.table;

import aitta.core.model.NodeId;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RangeReplicaSerializer;
import java.util.Map;

/** Reads the peer positions in a replica's metadata, for tests of other folders. */
public final class SavedPositions {
  private SavedPositions() {}

  /**
   * @param note of the replica's table
   */
  public static Map<NodeId, PeerPosition> of(byte[] note) {
    return RangeReplicaSerializer.decodeState(note).peerPositions();
  }
}
