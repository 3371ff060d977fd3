package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Election.Candidate;

/** Part that an owner plays in its term. Immutable: it replaces itself in the log. */
sealed interface Phase permits Follower, Candidate, Leader, Recovering {
  /** Takes a message of the present term, other than a request for a vote. */
  void received(RaftProtocol log, NodeId from, Message.Body body);

  /** Does what it set the timer for. */
  void wake(RaftProtocol log);

  /** Looks after each fact whether something can go on. */
  default void settle(RaftProtocol log) {}

  /** Learns that a node has gone or come back. */
  default void reachable(RaftProtocol log, NodeId peer, boolean isReachable) {}
}
