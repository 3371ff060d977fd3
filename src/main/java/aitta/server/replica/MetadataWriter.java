package aitta.server.replica;

import aitta.core.model.NodeId;
import java.util.Map;

/**
 * Prepares the metadata in a replica's events, and requests an event when they must be on disk
 * soon. Used by one thread; each start of the replica's log has its own.
 */
final class MetadataWriter {
  private final int range;
  private final ReplicaSetup shared;
  private final ReplicaState state;
  private final RecoveryTracker tracker;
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
      ReplicaMetadata last) {
    this.range = range;
    this.shared = shared;
    this.state = state;
    this.tracker = tracker;
    this.peerPositions = last.peerPositions();
    peerPositions.forEach((peer, position) -> shared.marks().restore(range, peer, position));
  }

  /** Records the position that a peer reports of its replica. */
  void record(NodeId peer, long incarnation, long seqNr) {
    if (!peer.equals(shared.self())) {
      shared.marks().record(range, peer, incarnation, seqNr);
      saveIncarnation(peer, incarnation);
    }
  }

  /**
   * Requests an event if the node knows new incarnations of other replicas. With outdated ones on
   * disk, replicas that crash together could not confirm each other.
   */
  void saveIncarnations() {
    shared
        .marks()
        .of(range)
        .forEach((peer, position) -> saveIncarnation(peer, position.incarnation()));
  }

  private void saveIncarnation(NodeId peer, long incarnation) {
    PeerPosition known = peerPositions.get(peer);
    if (incarnation != 0 && (known == null || known.incarnation() != incarnation)) {
      state.alsoWriteEvent();
    }
  }

  /** Returns the metadata for the next event. */
  ReplicaMetadata next(RangeStatistics statistics, long collections) {
    unverifiedSeqNr = tracker.unverifiedSeqNrToWrite();
    peerPositions = shared.marks().of(range);
    return new ReplicaMetadata(
        statistics, tracker.incarnation(), unverifiedSeqNr, collections, peerPositions);
  }

  /** Reports that the event with the last {@link #next} metadata is on disk. */
  void written(ReplicaState.Batch batch) {
    tracker.written(unverifiedSeqNr, batch);
  }
}
