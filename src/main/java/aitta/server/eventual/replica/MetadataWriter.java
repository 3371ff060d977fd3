package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.ReplicaMetadata;
import java.util.Map;

/**
 * Prepares the metadata in a replica's events, and requests an event when they must be on disk
 * soon. Used by one thread; each start of the replica's log has its own.
 */
final class MetadataWriter {
  private final int range;
  private final NodeId self;
  private final PeerPositions positions;
  private final ReplicaState state;
  private final RecoveryTracker tracker;
  private final AppliedCollections collections;
  private Map<NodeId, PeerPosition> peerPositions; // in the last event, written or not
  private long unverifiedSeqNr; // in the event that is being written

  /**
   * @param last metadata of the last event; its peer positions become known to the node
   */
  MetadataWriter(
      int range,
      ReplicaSetup shared,
      ReplicaState state,
      RecoveryTracker tracker,
      AppliedCollections collections,
      ReplicaMetadata last) {
    this.range = range;
    this.self = shared.self();
    this.positions = shared.published().peerPositions();
    this.state = state;
    this.tracker = tracker;
    this.collections = collections;
    this.peerPositions = last.peerPositions();
    peerPositions.forEach((peer, position) -> positions.restore(range, peer, position));
  }

  /** Records the position that a peer reports of its replica. */
  void record(NodeId peer, long incarnation, long seqNr) {
    if (!peer.equals(self)) {
      positions.record(range, peer, incarnation, seqNr);
      saveIncarnation(peer, incarnation);
    }
  }

  /**
   * Requests an event if the node knows new incarnations of other replicas. With outdated ones on
   * disk, replicas that crash together could not confirm each other.
   */
  void saveIncarnations() {
    positions.of(range).forEach((peer, position) -> saveIncarnation(peer, position.incarnation()));
  }

  private void saveIncarnation(NodeId peer, long incarnation) {
    PeerPosition known = peerPositions.get(peer);
    if (incarnation != 0 && (known == null || known.incarnation() != incarnation)) {
      state.alsoWriteEvent();
    }
  }

  /** Returns the metadata for the next event. */
  ReplicaMetadata next(RangeStatistics statistics) {
    unverifiedSeqNr = tracker.unverifiedSeqNrToWrite();
    peerPositions = positions.of(range);
    return new ReplicaMetadata(
        statistics, tracker.incarnation(), unverifiedSeqNr, collections.number(), peerPositions);
  }

  /** Reports that the event with the last {@link #next} metadata is on disk. */
  void written(ReplicaState.Batch batch) {
    tracker.written(unverifiedSeqNr, batch);
  }
}
