package aitta.core.raft;

import aitta.core.model.NodeId;
import aitta.core.raft.Message.Signal;

/**
 * How an owner gets the table of the leader, because it lacks entries that nobody has any more, or
 * its own table is lost. Meanwhile it votes, but neither acknowledges nor leads.
 */
final class SnapshotTransfer {
  private SnapshotTransfer() {}

  /** Gives up the table: it is too far behind. */
  static void begin(RaftProtocol log) {
    HardState now = log.state;
    log.state = now.recalled(now.term(), now.vote(), log.newest(), HardState.Table.COPYING);
  }

  /** Gives up the table for good: the owners of this epoch have everything. */
  static void leave(RaftProtocol log) {
    if (log.isWhole()) {
      begin(log);
    }
    log.everywhere = log.delivered;
    log.wakeAt = RaftProtocol.NEVER;
    log.answer(new Effects.OwnershipEnded());
  }

  /** Has the shell copy the table of this leader, unless it does so already. */
  static void from(RaftProtocol log, NodeId leader) {
    log.reply(leader, Signal.COPYING);
    if (log.phase instanceof Follower now && !now.isCopying()) {
      log.answer(new Effects.FetchSnapshot(leader));
      log.become(new Follower(leader, true));
    }
  }

  /**
   * Goes on with the copied table.
   *
   * @param at decided entry as of which it is
   */
  static void end(RaftProtocol log, Position at) {
    if (log.isWhole()) {
      throw new IllegalStateException("a copy as of " + at + " has come, but " + log);
    }
    log.state = log.state.table(HardState.Table.WHOLE);
    log.entries = Entries.after(at);
    log.disk = log.disk.copied(at.index());
    log.decided = at.index();
    log.delivered = at.index();
    log.everywhere = 0;
    if (log.phase instanceof Follower follower) {
      log.phase = new Follower(follower.leader(), false);
    }
    log.leader()
        .ifPresent(
            leader -> log.reply(leader, new Message.AppendRejected(at.index() + 1, at.index())));
  }
}
