package aitta.server.cluster.peer.message;

import aitta.core.ring.AcceptorState;

/**
 * Status of an owner's replica of a range, as other owners see it.
 *
 * @param incarnation random number of the replica incarnation, drawn when the replica was made or
 *     had lost events; 0 while the replica is unverified, so that nobody records its position
 * @param seqNr number of its last event on disk
 * @param collections number of the last tombstone collection that it has applied
 * @param caughtUp whether strict reads may count it
 * @param epoch newest epoch of the replica set that it knows; 0 for none
 * @param acceptorState its Paxos state for the next replica set; other owners adopt it, so that a
 *     replica that was lost gets it back
 */
public record ReplicaStatus(
    long incarnation,
    long seqNr,
    long collections,
    boolean caughtUp,
    int epoch,
    AcceptorState acceptorState) {
  /** Status of a node without a replica. */
  public static final ReplicaStatus NONE = new ReplicaStatus(0, 0, 0, false, 0, AcceptorState.NONE);
}
