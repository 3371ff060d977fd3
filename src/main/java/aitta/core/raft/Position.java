package aitta.core.raft;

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

  static Position newer(Position one, Position other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  @Override
  public String toString() {
    return term + "." + index;
  }
}
