package aitta.server.strong.replica;

import aitta.core.raft.Message;
import aitta.core.raft.RaftProtocol;

/**
 * Detects that a learner has caught up: a single append has brought it to the leader's commit
 * index, and it has stored and applied those entries. Confined to the replica's actor.
 */
final class LearnerProgress {
  private final int range;
  private final RaftSetup setup;
  private final RaftProtocol raft;
  private long goal; // that commit index, or 0

  LearnerProgress(int range, RaftSetup setup, RaftProtocol raft) {
    this.range = range;
    this.setup = setup;
    this.raft = raft;
  }

  /** Looks at a message that the protocol has processed. */
  void received(Message message) {
    if (goal == 0
        && raft.isLearner()
        && message.epoch() == raft.epoch()
        && message.body() instanceof Message.Append append
        && append.commitIndex() <= raft.log().last().index()
        && raft.log().last().term() == message.term()) {
      goal = append.commitIndex();
    }
  }

  /** Publishes the time at which the learner has reached its goal. */
  void publish(boolean hasHoles) {
    if (!raft.isLearner() || !raft.isWhole() || hasHoles) {
      reset();
    } else if (goal > 0 && raft.applied().index() >= goal) {
      goal = 0;
      setup.states().learnerCaughtUpNanos.put(range, setup.clock().nanos());
    }
  }

  void reset() {
    goal = 0;
    setup.states().learnerCaughtUpNanos.remove(range);
  }
}
