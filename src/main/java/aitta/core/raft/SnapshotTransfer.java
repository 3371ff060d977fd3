package aitta.core.raft;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.raft.Message.Signal;
import java.util.List;

/**
 * The follower's side of installing a snapshot, which is needed if it lacks compacted entries or
 * has lost its state machine. During the transfer the replica votes, but it neither acknowledges
 * entries nor leads. It keeps its state machine and its log until the whole snapshot has arrived,
 * so if it loses its leader before that, it is an ordinary follower that lags. Ongaro, section 5.1.
 */
final class SnapshotTransfer {
  private SnapshotTransfer() {}

  /** Marks the state machine as incomplete, so that a snapshot will replace it. */
  static void begin(RaftProtocol raft) {
    HardState now = raft.state;
    // No commit relies on the entries of a replica without a vote.
    Position floor = raft.members.all().contains(raft.self) ? raft.newest() : now.floor();
    raft.state = now.recovered(now.term(), now.vote(), floor, HardState.Table.COPYING);
  }

  /**
   * Retires the replica of a former owner, after the current owners have received all of its data.
   */
  static void leave(RaftProtocol raft) {
    begin(raft);
    raft.wakeAt = RaftProtocol.NEVER;
    raft.notifyShell(new Effects.OwnershipEnded());
  }

  /**
   * Emits a request to fetch a snapshot from {@code leader}, unless that transfer is already
   * running.
   */
  static void from(RaftProtocol raft, NodeId leader) {
    if (raft.entries.last().equals(Position.START)) {
      begin(raft); // A backup must not mistake this replica for an empty range.
    } else if (raft.isLearner() && raft.members.owners().size() == 1) {
      begin(raft); // Its log may differ from the leader's, so not even a restart may resume it.
    }
    raft.sendAfterPersist(leader, Signal.COPYING);
    if (raft.role instanceof Follower now && !now.isInstallingSnapshot()) {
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
    Invariant.check(
        !raft.isWhole(),
        "a snapshot at %s was installed, but the replica did not expect one: %s",
        at,
        raft);
    raft.state = raft.state.table(HardState.Table.WHOLE);
    raft.entries = LogOutline.after(at);
    raft.unwritten = List.of();
    raft.disk = raft.disk.copied(at.index());
    raft.commitIndex = at.index();
    raft.lastApplied = at.index();
    raft.minMatchIndex = 0;
    if (raft.role instanceof Follower follower) {
      raft.role = new Follower(follower.leader(), false);
    }
    raft.leader()
        .ifPresent(
            leader ->
                raft.sendAfterPersist(
                    leader, new Message.AppendRejected(at.index() + 1, at.index())));
  }
}
