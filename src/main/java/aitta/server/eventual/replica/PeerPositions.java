package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.ColdFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Latest known event numbers of other owners' replicas, by range. With these a node can tell a
 * replica that has lost writes: if A has acknowledged event 90 to B, and restarts with 80, then B
 * denies its verification. Replicas write them with their events, at once for a new incarnation;
 * the node also saves all of them. Safe for use by many threads.
 */
public final class PeerPositions {
  private final Map<Integer, Map<NodeId, PeerPosition>> byRange = new ConcurrentHashMap<>();

  /**
   * @param incarnation 0 if the peer did not say
   * @return whether the incarnation is new
   */
  public boolean record(int range, NodeId peer, long incarnation, long seqNr) {
    if (incarnation == 0 || peer == null) {
      return false;
    }
    Map<NodeId, PeerPosition> peers =
        byRange.computeIfAbsent(range, r -> new ConcurrentHashMap<>());
    PeerPosition known = peers.get(peer);
    boolean isNew = known == null || known.incarnation() != incarnation;
    if (isNew || known.seqNr() < seqNr) {
      peers.merge(peer, new PeerPosition(incarnation, seqNr, 1), PeerPositions::after);
    }
    return isNew;
  }

  /** Returns the later position: two threads may report the same incarnation at once. */
  private static PeerPosition after(PeerPosition one, PeerPosition now) {
    return one.incarnation() == now.incarnation()
        ? new PeerPosition(
            one.incarnation(), Math.max(one.seqNr(), now.seqNr()), one.incarnationCount())
        : new PeerPosition(now.incarnation(), now.seqNr(), one.incarnationCount() + 1);
  }

  /** Returns the known positions of a range's owners. */
  public Map<NodeId, PeerPosition> of(int range) {
    Map<NodeId, PeerPosition> peers = byRange.get(range);
    return peers == null ? Map.of() : Map.copyOf(peers);
  }

  /** Returns the known position of {@code peer}; null for none. */
  public PeerPosition of(int range, NodeId peer) {
    return byRange.getOrDefault(range, Map.of()).get(peer);
  }

  /** Restores a saved position, unless a later one is known. */
  void restore(int range, NodeId peer, PeerPosition position) {
    byRange
        .computeIfAbsent(range, r -> new ConcurrentHashMap<>())
        .merge(peer, position, PeerPositions::later);
  }

  private static PeerPosition later(PeerPosition one, PeerPosition other) {
    if (one.incarnationCount() != other.incarnationCount()) {
      return one.incarnationCount() > other.incarnationCount() ? one : other;
    }
    if (one.incarnation() != other.incarnation()) {
      return new PeerPosition(0, 0, one.incarnationCount()); // unknown order: confirms neither
    }
    return one.seqNr() > other.seqNr() ? one : other;
  }

  private record Saved(SortedMap<Integer, SortedMap<NodeId, PeerPosition>> ranges) {}

  /**
   * Restores positions that {@link #encode} saved.
   *
   * @throws MalformedException if the bytes are malformed
   */
  public void restore(byte[] bytes) {
    ColdFormat.RECORDS
        .decode(bytes, Saved.class)
        .ranges()
        .forEach(
            (range, peers) -> peers.forEach((peer, position) -> restore(range, peer, position)));
  }

  public byte[] encode() {
    SortedMap<Integer, SortedMap<NodeId, PeerPosition>> ranges = new TreeMap<>();
    byRange.forEach((range, peers) -> ranges.put(range, new TreeMap<>(peers)));
    return ColdFormat.RECORDS.encode(new Saved(ranges), Saved.class);
  }

  /**
   * Latest known position of another owner's replica.
   *
   * @param incarnation of that replica
   * @param seqNr number of the last event that it reported to be on disk
   * @param incarnationCount how many incarnations of it this node had seen by then; orders
   *     positions of different incarnations, which are random numbers
   */
  public record PeerPosition(long incarnation, long seqNr, long incarnationCount) {}
}
