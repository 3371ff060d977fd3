package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.ColdFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks, for each range, the highest event sequence number that each other owner has reported. The
 * numbers reveal a replica that has lost writes: if A has acknowledged event 90 to B and then
 * restarts with only 80 events, B detects the loss.
 *
 * <p>Each replica persists these numbers with its next event, or immediately if a peer's replica
 * has been replaced. {@link PeerPositionsFile} also saves them for all ranges. This class is
 * thread-safe.
 */
public final class PeerPositions {
  private final Map<Integer, Map<NodeId, PeerPosition>> byRange = new ConcurrentHashMap<>();

  /**
   * Records the sequence number that a peer has reported for its replica of a range.
   *
   * @param incarnation the random id of the peer's replica, or 0 if unknown, in which case nothing
   *     is recorded
   * @return whether the incarnation differs from the one recorded before
   */
  public boolean record(int range, @Nullable NodeId peer, long incarnation, long seqNr) {
    if (incarnation == 0 || peer == null) {
      return false;
    }
    Map<NodeId, PeerPosition> peers =
        byRange.computeIfAbsent(range, r -> new ConcurrentHashMap<>());
    PeerPosition known = peers.get(peer);
    boolean isNew = known == null || known.incarnation() != incarnation;
    if (known == null || isNew || known.seqNr() < seqNr) {
      peers.merge(peer, new PeerPosition(incarnation, seqNr, 1), PeerPositions::after);
    }
    return isNew;
  }

  /**
   * Merges a peer's newly reported sequence number into the recorded one. Within one incarnation,
   * the higher number wins, because two threads may report concurrently.
   */
  private static PeerPosition after(PeerPosition one, PeerPosition now) {
    return one.incarnation() == now.incarnation()
        ? new PeerPosition(
            one.incarnation(), Math.max(one.seqNr(), now.seqNr()), one.incarnationCount())
        : new PeerPosition(now.incarnation(), now.seqNr(), one.incarnationCount() + 1);
  }

  /** Returns the last known incarnation and sequence number of each other owner of a range. */
  public Map<NodeId, PeerPosition> of(int range) {
    Map<NodeId, PeerPosition> peers = byRange.get(range);
    return peers == null ? Map.of() : Map.copyOf(peers);
  }

  /**
   * Returns the last known incarnation and sequence number of a peer's replica of a range, or null
   * if none is known.
   */
  public @Nullable PeerPosition of(int range, NodeId peer) {
    return byRange.getOrDefault(range, Map.of()).get(peer);
  }

  /** Restores a peer's saved incarnation and sequence number, unless later ones are known. */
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
      // It is unknown which incarnation is newer, so return incarnation 0, which matches neither.
      return new PeerPosition(0, 0, one.incarnationCount());
    }
    return one.seqNr() > other.seqNr() ? one : other;
  }

  private record Saved(SortedMap<Integer, SortedMap<NodeId, PeerPosition>> ranges) {}

  /**
   * Restores the peers' sequence numbers from the output of {@link #encode}.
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
   * The latest known position of another owner's replica in its event journal.
   *
   * @param incarnation the replica's random id, which changes whenever the replica may have lost
   *     data
   * @param seqNr the sequence number of the last event that the replica reported as durable
   * @param incarnationCount how many incarnations of that replica this node has seen; used to order
   *     incarnations, whose ids are random
   */
  public record PeerPosition(long incarnation, long seqNr, long incarnationCount) {}
}
