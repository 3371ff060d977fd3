package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.Signal;

/**
 * The follower's side of installing a snapshot, which is needed if it lacks compacted entries or
 * has lost its state machine. During the transfer the replica votes, but it neither acknowledges
 * entries nor leads. It keeps its state machine and its log until the whole snapshot has arrived,
 * so if it loses its leader before that, it is an ordinary follower that lags. Ongaro, section 5.1.
 */
final class SnapshotTransfer {
  private SnapshotTransfer() {}

  /**
   * Retires the replica of a former owner, after the current owners have received all of its data.
   */
  static void leave(RaftProtocol raft) {
    raft.awaitSnapshot();
    raft.cancelTimer();
    raft.notifyShell(new Effects.OwnershipEnded());
  }

  /**
   * Emits a request to fetch a snapshot from {@code leader}, unless that transfer is already
   * running.
   */
  static void from(RaftProtocol raft, NodeId leader) {
    if (raft.log().last().equals(Position.START)) {
      raft.awaitSnapshot(); // A backup must not mistake this replica for an empty range.
    } else if (raft.isLearner() && raft.members().owners().size() == 1) {
      // Its log may differ from the leader's, so not even a restart may resume it.
      raft.awaitSnapshot();
    }
    raft.sendAfterPersist(leader, Signal.COPYING);
    if (raft.role() instanceof Follower now && !now.isInstallingSnapshot()) {
      raft.notifyShell(new Effects.FetchSnapshot(leader));
      raft.become(new Follower(leader, true));
    }
  }

  /**
   * Resumes replication after a snapshot has been installed.
   *
   * @param at the last committed entry that the snapshot includes
   */
  static void end(RaftProtocol raft, Position at) {
    raft.installSnapshot(at);
    raft.leader()
        .ifPresent(leader ->
            raft.sendAfterPersist(leader, new Message.AppendRejected(at.index() + 1, at.index())));
  }
}
