package aitta.core.raft;

import aitta.core.model.NodeId;

/** An input to {@link RaftProtocol}: a message, a client request, a timer tick or a local event. */
public sealed interface Fact {
  /** A message has arrived from another replica. */
  record Received(NodeId from, Message message) implements Fact {}

  /** The {@link Write} with this number has reached the disk. */
  record Persisted(long number) implements Fact {}

  /**
   * Asks the leader to append and replicate an entry.
   *
   * @param at the position that {@link RaftProtocol#nextProposalPosition} returned before the
   *     content was computed
   */
  record Propose(Position at, Entry.Content content) implements Fact {}

  /**
   * Requests a linearizable read, which must see every write that was acknowledged before it.
   *
   * @param number identifies the read; must be greater than the numbers of earlier reads
   */
  record Read(long number) implements Fact {}

  /**
   * The state machine now holds a snapshot from the leader, taken at the committed entry {@code
   * at}.
   */
  record SnapshotInstalled(Position at) implements Fact {}

  /**
   * The range has a new epoch (a new set of owners), an owner of the previous epoch has left the
   * cluster, or the future owners have changed. A replica does not participate in an epoch until it
   * has received this fact.
   */
  record Reconfigured(Members members) implements Fact {}

  /** Another replica has applied the entry {@code at}, which is therefore committed. */
  record CommitLearned(Position at) implements Fact {}

  /** A peer has become unreachable. */
  record PeerGone(NodeId peer) implements Fact {}

  /** A peer is reachable again, or its connection has been re-established. */
  record PeerBack(NodeId peer) implements Fact {}

  /** Inputs that carry no data. */
  enum Signal implements Fact {
    /** The timer requested by {@link Effects#wakeAtMillis} has fired. */
    TICK,
    /** A whole snapshot has arrived, and the log has not changed since it was requested. */
    SNAPSHOT_RECEIVED,
    /**
     * A future owner should catch up with the leader, and a former owner should ask whether it is
     * still needed. The caller repeats this signal, because messages may be lost.
     */
    CONTACT_LEADER,

    /** A client request to the leader has timed out. */
    LEADER_SILENT,
    /** This node should give up leadership, because it cannot write or is about to stop. */
    HAND_OVER,
    /** This node can write again, so it may become the leader again. */
    MAY_LEAD,
    /**
     * An operator has accepted the loss of committed entries. A replica that was waiting for those
     * entries may resume without them.
     */
    LOSS_ACCEPTED
  }
}
