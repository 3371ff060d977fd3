package aitta.core.raft;

import aitta.core.ring.DeparturePlan;

/**
 * The epoch, term and index of a log entry. Of two logs, the one with the greater last position is
 * more up to date. Ongaro, section 3.6.1.
 *
 * <p>Epochs are compared first, because a forced reconfiguration need not increase the term. For
 * example, A becomes the only owner in term 1, although B and C had reached term 5. The entries
 * that A commits afterwards must count as newer than all entries of B and C.
 *
 * @param index the log index, starting at 1
 */
public record Position(int epoch, long term, long index) implements Comparable<Position> {
  /** The position before the first entry of every log. */
  public static final Position START = new Position(0, 0, 0);

  @Override
  public int compareTo(Position other) {
    if (epoch != other.epoch) {
      return Integer.compare(epoch, other.epoch);
    }
    return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
  }

  /**
   * Returns a number for the epoch and the accepted losses that precede this entry. An index is
   * committed again only in a higher era, so era and index order all committed entries.
   */
  public long era() {
    return (long) epoch << Integer.SIZE | term >> Recovering.TERM_BITS;
  }

  /** Returns whether no operator can have given up committed entries since an earlier era. */
  public static boolean continues(long era, long earlier) {
    boolean hasSameLosses = (int) era == (int) earlier;
    return hasSameLosses && (era - earlier) >>> Integer.SIZE < DeparturePlan.FORCED_EPOCH_GAP;
  }

  public static Position newer(Position one, Position other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  @Override
  public String toString() {
    return term + "." + index;
  }
}
