package aitta.server.cluster.peer.message;

import aitta.core.ring.AcceptorState;

/**
 * The status that a replica reports to the other owners of its range.
 *
 * @param incarnation a random id, chosen when the replica is created or has lost events; 0 while
 *     the replica is unverified, so that no peer records its position
 * @param seqNr the sequence number of the replica's last durable event
 * @param collections the number of the last tombstone collection that the replica has applied
 * @param caughtUp whether the replica counts towards strict reads
 * @param epoch the newest replica set epoch that the replica knows, or 0
 * @param acceptorState the replica's Paxos state for the next replica set; other owners adopt it,
 *     so that a lost replica can recover it
 */
public record ReplicaStatus(
    long incarnation,
    long seqNr,
    long collections,
    boolean caughtUp,
    int epoch,
    AcceptorState acceptorState) {
  /** The status that a node reports if it has no replica of the range. */
  public static final ReplicaStatus NONE = new ReplicaStatus(0, 0, 0, false, 0, AcceptorState.NONE);
}
