package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.NodeId;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Metadata of a replica, written with each event.
 *
 * <p>Format 1: version byte, keys, bytes, incarnation, unverified event number, collections; for
 * each peer its id, incarnation, event number, and how many incarnations of it were seen. At most
 * some 1400 bytes, with 15 peers of the longest names.
 *
 * @param statistics of the range
 * @param incarnation random number drawn when the replica was made; 0 before its first event
 * @param unverifiedSeqNr event number to confirm, see {@link
 *     aitta.server.eventual.replica.UnverifiedPosition}; 0 for a verified replica
 * @param collections number of the last tombstone collection that the replica has applied
 * @param peerPositions positions of the other owners' replicas
 */
public record ReplicaMetadata(
    RangeStatistics statistics,
    long incarnation,
    long unverifiedSeqNr,
    long collections,
    Map<NodeId, PeerPosition> peerPositions) {
  static final ReplicaMetadata NONE = new ReplicaMetadata(RangeStatistics.NONE, 0, 0, 0, Map.of());
  private static final int FORMAT = 1;

  public ReplicaMetadata {
    peerPositions = Map.copyOf(peerPositions);
  }

  public byte[] encode() {
    Output out = new Output(64 + 32 * peerPositions.size()).putByte(FORMAT);
    out.putVarint(statistics.keys()).putVarint(statistics.bytes()).putLong(incarnation);
    out.putVarint(unverifiedSeqNr).putVarint(collections);
    out.putVarint(peerPositions.size());
    new TreeMap<>(peerPositions)
        .forEach(
            (peer, position) ->
                out.putString(peer.value())
                    .putLong(position.incarnation())
                    .putVarint(position.seqNr())
                    .putVarint(position.incarnationCount()));
    return out.toBytes();
  }

  /** Decodes metadata; {@link #NONE} for no bytes. */
  public static ReplicaMetadata decode(byte[] bytes) {
    if (bytes.length == 0) {
      return NONE;
    }
    Input in = new Input(bytes).expectFormat(FORMAT, "replica metadata");
    RangeStatistics statistics = new RangeStatistics(in.getVarint(), in.getVarint());
    long incarnation = in.getLong();
    long unverifiedSeqNr = in.optional().getVarint();
    long collections = in.getVarint();
    Map<NodeId, PeerPosition> peerPositions = new HashMap<>();
    for (int left = in.getCount(11); left > 0; left--) {
      try {
        NodeId peer = new NodeId(in.getString());
        peerPositions.put(peer, new PeerPosition(in.getLong(), in.getVarint(), in.getVarint()));
      } catch (IllegalArgumentException e) {
        throw new MalformedException(e.getMessage());
      }
    }
    return new ReplicaMetadata(
        statistics, incarnation, unverifiedSeqNr, collections, peerPositions);
  }
}
