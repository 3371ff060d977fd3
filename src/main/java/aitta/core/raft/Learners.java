package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.Signal;

/**
 * Lets a future owner copy the range before it counts towards a majority. A learner follows the
 * leader like an owner, but its acknowledgements commit nothing, and being a learner gives it no
 * vote. Ongaro, section 4.2.1.
 *
 * <p>The future owner decides when it begins, because it limits its own transfers. The owners list
 * it, in memory only, when it reports that it needs a snapshot. A leader makes an unlisted learner
 * fetch a new snapshot, even if their logs seem to match: a sole owner that returns from an older
 * disk can reuse the positions of entries that only its learner remembers.
 *
 * <p>The learner also decides when it stops. A move that the ring has cancelled may already be
 * proposed, so the owners keep a reachable learner up to date until it declines or the epoch ends.
 */
final class Learners {
  private Learners() {}

  /** Asks the owners for their leader. A future owner becomes a learner first. */
  static void contactLeader(RaftProtocol raft) {
    if (raft.members().owners().contains(raft.self()) || !(raft.role() instanceof Follower)) {
      return;
    }
    raft.admitLearner(raft.self());
    for (NodeId owner : raft.members().owners()) {
      if (raft.isLearner() && !raft.isWhole() && raft.leader().isEmpty()) {
        raft.send(owner, Signal.COPYING);
      }
      raft.send(owner, Signal.FIND_LEADER);
    }
  }
}
