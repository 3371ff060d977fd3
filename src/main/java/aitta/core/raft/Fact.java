package aitta.core.raft;

import aitta.core.model.NodeId;

/** What a log is told. */
public sealed interface Fact {
  /** A message came from another owner. */
  record Received(NodeId from, Message message) implements Fact {}

  /** A {@link Write} is on disk. */
  record Persisted(long number) implements Fact {}

  /**
   * An entry shall be decided.
   *
   * @param at what {@link RaftProtocol#turn} returned before the content was made
   */
  record Propose(Position at, Entry.Content content) implements Fact {}

  /**
   * A read wants to see everything that was answered before it came.
   *
   * @param number greater than those of earlier reads
   */
  record Read(long number) implements Fact {}

  /** The table has the state as of a decided entry of the leader. */
  record SnapshotInstalled(Position at) implements Fact {}

  /**
   * The range has a new epoch, or an owner of the one before has departed. Whoever does not know an
   * epoch yet takes no part in it.
   */
  record Reconfigured(Members members) implements Fact {}

  /** A node cannot be reached. */
  record PeerGone(NodeId peer) implements Fact {}

  /** A node can be reached again, or its connection is a new one. */
  record PeerBack(NodeId peer) implements Fact {}

  /** Facts without fields. */
  enum Signal implements Fact {
    /** The time has come that {@link Effects#wakeAtMillis} named. */
    TICK,
    /** The leader has not answered a request in time. */
    LEADER_SILENT,
    /** This node cannot write, or is about to stop, and should not lead. */
    HAND_OVER,
    /** This node can write again. */
    MAY_LEAD,
    /** An operator accepts that decided entries are lost, where the log waits for them. */
    LOSS_ACCEPTED
  }
}
