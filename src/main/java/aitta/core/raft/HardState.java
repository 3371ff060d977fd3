package aitta.core.raft;

import aitta.core.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The state that a replica must persist in addition to its log entries.
 *
 * @param epoch the newest epoch in which the replica has participated
 * @param vote the candidate that the replica voted for in {@code term}, or null
 * @param floor the newest entry that the replica may have had before it lost its data. The replica
 *     votes only for candidates whose logs are at least this up to date
 * @param loss while this is not {@code NONE}, the replica only runs the recovery protocol
 */
public record HardState(
    int epoch, long term, @Nullable NodeId vote, Position floor, Table table, Loss loss) {
  /** Whether the replica's state machine is complete or is being replaced by a snapshot. */
  public enum Table {
    /** The state machine reflects all committed entries up to some index. */
    WHOLE,
    /**
     * A snapshot from the leader is being installed. The replica votes, but it neither acknowledges
     * entries nor leads.
     */
    COPYING,
    /** Like {@code COPYING}, but every row is at least as new as the last applied entry. */
    INEXACT
  }

  /** The evidence that the replica has lost votes or entries that others rely on, weakest first. */
  public enum Loss {
    NONE,
    /** The disk holds a state that once existed, but perhaps not the last one. */
    COPIED,
    /** The disk is new, or a peer remembers more than it holds. */
    SUSPECTED,
    /** The disk has lost a part of what was written to it. */
    DAMAGED
  }

  /** Returns the state of a replica that starts for the first time. */
  public static HardState fresh() {
    return new HardState(0, 0, null, Position.START, Table.WHOLE, Loss.NONE);
  }

  public boolean isLost() {
    return loss != Loss.NONE;
  }

  /** Returns a copy with this evidence of a loss, unless it has stronger evidence. */
  public HardState lost(Loss how) {
    return new HardState(epoch, term, vote, floor, table, how.compareTo(loss) > 0 ? how : loss);
  }

  /** Returns a copy for a replica that has lost a part of a log that included {@code known}. */
  public HardState damaged(Position known) {
    return epoch(Math.max(epoch, known.epoch()))
        .vote(Math.max(term, known.term()), vote)
        .lost(Loss.DAMAGED);
  }

  HardState vote(long in, @Nullable NodeId candidate) {
    return new HardState(epoch, in, candidate, floor, table, loss);
  }

  HardState epoch(int next) {
    return new HardState(next, term, vote, floor, table, loss);
  }

  public HardState table(Table now) {
    return new HardState(epoch, term, vote, floor, now, loss);
  }

  /**
   * Returns a copy with the given term, vote, {@link #floor} and state machine condition, and with
   * the data-loss flag cleared.
   */
  HardState recovered(long in, @Nullable NodeId candidate, Position newest, Table now) {
    return new HardState(epoch, in, candidate, newest, now, Loss.NONE);
  }
}
