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
 * @param isLost whether the replica may have lost votes or entries that other replicas rely on.
 *     While this is true, the replica only runs the recovery protocol
 */
public record HardState(
    int epoch, long term, @Nullable NodeId vote, Position floor, Table table, boolean isLost) {
  /** Whether the replica's state machine is complete or is being replaced by a snapshot. */
  public enum Table {
    /** The state machine reflects all committed entries up to some index. */
    WHOLE,
    /**
     * A snapshot from the leader is being installed. The replica votes, but it neither acknowledges
     * entries nor leads.
     */
    COPYING
  }

  /** Returns the state of a replica that starts for the first time. */
  public static HardState fresh() {
    return new HardState(0, 0, null, Position.START, Table.WHOLE, false);
  }

  /**
   * Returns a copy that is marked as possibly stale, for example after the disk was restored from a
   * backup.
   */
  public HardState lost() {
    return new HardState(epoch, term, vote, floor, table, true);
  }

  /**
   * Returns a copy without the data-loss flag, for a replica that turns out to have lost nothing.
   */
  HardState found() {
    return new HardState(epoch, term, vote, floor, table, false);
  }

  /**
   * Returns a copy for a replica that has lost a part of its log, so that it neither knows its
   * promises nor which entries its state machine reflects.
   *
   * @param known the newest entry that the replica is known to have had
   */
  public HardState damaged(Position known) {
    return new HardState(
        Math.max(epoch, known.epoch()),
        Math.max(term, known.term()),
        vote,
        floor,
        Table.COPYING,
        true);
  }

  HardState vote(long in, @Nullable NodeId candidate) {
    return new HardState(epoch, in, candidate, floor, table, isLost);
  }

  HardState epoch(int next) {
    return new HardState(next, term, vote, floor, table, isLost);
  }

  HardState table(Table now) {
    return new HardState(epoch, term, vote, floor, now, isLost);
  }

  /**
   * Returns a copy with the given term, vote, {@link #floor} and state machine condition, and with
   * the data-loss flag cleared.
   */
  HardState recovered(long in, @Nullable NodeId candidate, Position newest, Table now) {
    return new HardState(epoch, in, candidate, newest, now, false);
  }
}
