package aitta.core.raft;

import aitta.core.model.NodeId;

/**
 * What an owner must never forget, beside its entries.
 *
 * @param epoch newest one that it took part in
 * @param vote who got this owner's vote in {@code term}; null for nobody
 * @param floor newest entry that this owner may have had before it lost its table; it votes only
 *     for logs as new
 * @param isLost whether votes and entries may be forgotten on which others rely: the owner does
 *     nothing but ask the others
 */
public record HardState(
    int epoch, long term, NodeId vote, Position floor, Table table, boolean isLost) {
  /** State of the rows that entries change. */
  public enum Table {
    /** Has the effects of all decided entries up to some index. */
    WHOLE,
    /** Is being copied from the leader: its owner votes, but neither acknowledges nor leads. */
    COPYING
  }

  /** State of an owner that has never had a log. */
  public static HardState fresh() {
    return new HardState(0, 0, null, Position.START, Table.WHOLE, false);
  }

  /** The same of an owner whose disk may have had a newer state. */
  public HardState lost() {
    return new HardState(epoch, term, vote, floor, table, true);
  }

  /** The same of an owner that has forgotten nothing after all. */
  HardState found() {
    return new HardState(epoch, term, vote, floor, table, false);
  }

  HardState vote(long in, NodeId candidate) {
    return new HardState(epoch, in, candidate, floor, table, isLost);
  }

  HardState epoch(int next) {
    return new HardState(next, term, vote, floor, table, isLost);
  }

  HardState table(Table now) {
    return new HardState(epoch, term, vote, floor, now, isLost);
  }

  /** Goes on with what others have told. */
  HardState recalled(long in, NodeId candidate, Position newest, Table now) {
    return new HardState(epoch, in, candidate, newest, now, false);
  }
}
