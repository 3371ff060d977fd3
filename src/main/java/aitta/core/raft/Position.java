package aitta.core.raft;

/**
 * Epoch, term and index of an entry. Of two logs, the one whose last position is greater is newer,
 * and its owner may lead. Raft, section 3.6.1.
 *
 * <p>The epoch counts first, as terms need not rise with a forced reconfiguration: A is left alone
 * in term 1, though B and C were in term 5. What A decides then is newer than all that they had.
 *
 * @param index counts the entries of a range, from 1
 */
public record Position(int epoch, long term, long index) implements Comparable<Position> {
  /** Position before the first entry. */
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
