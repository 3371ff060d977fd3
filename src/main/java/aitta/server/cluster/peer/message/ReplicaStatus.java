package aitta.server.cluster.peer.message;

import aitta.core.ring.AcceptorState;
import aitta.server.persistence.state.table.Holes;
import java.util.List;

/**
 * The status that a replica reports to the other owners of its range.
 *
 * @param incarnation a random id, chosen when the replica is created and again whenever it has lost
 *     events. It is 0 while a restarted replica is still checking for lost events, so that no peer
 *     records its sequence number.
 * @param seqNr the sequence number of the replica's last durable event
 * @param collections the number of the last round of tombstone garbage collection that the replica
 *     has applied
 * @param caughtUp whether the replica counts towards strict reads
 * @param epoch the newest replica set epoch that the replica knows, or 0
 * @param acceptorState the replica's Paxos state for the next replica set. The other owners copy
 *     this state, so that it can be recovered if the replica is lost.
 * @param keptFrom the number from which the replica keeps its rounds of tombstone garbage
 *     collection, or 0. It keeps the last round in any case.
 * @param lost the only rows that a damaged replica may lack. It is empty for any other replica.
 * @param hasOutdatedTable whether the replica has set rows aside that an accepted loss would merge
 */
public record ReplicaStatus(
    long incarnation,
    long seqNr,
    long collections,
    boolean caughtUp,
    int epoch,
    AcceptorState acceptorState,
    long keptFrom,
    List<Holes.Span> lost,
    boolean hasOutdatedTable) {
  /** The status that a node reports if it has no replica of the range. */
  public static final ReplicaStatus NONE = new ReplicaStatus(0, 0, 0, false, 0, AcceptorState.NONE);

  /** Creates the status of a replica that keeps only its last round of garbage collection. */
  public ReplicaStatus(
      long incarnation,
      long seqNr,
      long collections,
      boolean caughtUp,
      int epoch,
      AcceptorState acceptorState) {
    this(incarnation, seqNr, collections, caughtUp, epoch, acceptorState, 0, List.of(), false);
  }

  /** Returns whether this replica can supply all its rounds that follow round {@code number}. */
  public boolean hasRoundsAfter(long number) {
    return collections <= number + 1 || (keptFrom != 0 && keptFrom <= number + 1);
  }

  /**
   * Returns whether this replica is new or known to have lost data. It may have skipped rounds of
   * garbage collection that other owners still keep, so no replica is dropped on its account.
   */
  public boolean isCatchingUp() {
    return !caughtUp && (incarnation != 0 || !lost.isEmpty());
  }

  /** Returns the rows for which this replica does not count towards a quorum. */
  public Holes unreliableRows() {
    return caughtUp || !lost.isEmpty() ? new Holes(lost) : Holes.ALL;
  }
}
