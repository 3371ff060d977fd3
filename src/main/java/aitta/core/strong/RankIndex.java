package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.strong.row.Transaction;

/**
 * Counts the members of a large ranking by parts of their order, so that a rank is found without
 * reading all members before it: of a million, some 2000 rows are read. A part begins at a position
 * and reaches to the next one.
 */
final class RankIndex {
  /** Most members of a part; a ranking of so few has no parts. */
  static final int MOST = 1024;

  /** Number of members at which a ranking that shrinks loses its parts. */
  static final int LEAST = MOST / 4;

  private final Transaction rows;
  private final byte[] members;
  private final byte[] parts;

  RankIndex(Transaction rows, long generation) {
    this.rows = rows;
    this.members = Layout.numbered(Layout.NUMBERS, generation);
    this.parts = Layout.numbered(Layout.COUNTS, generation);
  }

  /**
   * Counts a member that is there now.
   *
   * @param count of all members afterwards
   */
  void added(byte[] position, long count) {
    Row part = count <= LEAST ? null : partOf(position);
    if (part != null) {
      put(part.name(), count(part) + 1);
    } else if (count > MOST) {
      put(parts, count);
    }
  }

  /**
   * Counts a member no more.
   *
   * @param count of all members afterwards
   */
  void removed(byte[] position, long count) {
    if (count == LEAST) {
      Scan.of(rows, parts).forEach(part -> rows.put(part.name(), null));
    }
    Row part = count <= LEAST ? null : partOf(position);
    if (part != null && count(part) == 1 && part.name().length > parts.length) {
      rows.put(part.name(), null);
    } else if (part != null) {
      put(part.name(), count(part) - 1);
    }
  }

  private Row partOf(byte[] position) {
    return rows.last(parts, Layout.next(Layout.joined(parts, position)));
  }

  private static long count(Row part) {
    return new Input(part.value()).getVarint();
  }

  /** Sets the count of a part; one that has too many members becomes two. */
  private void put(byte[] part, long count) {
    long first = count > MOST ? count / 2 : count;
    rows.put(part, new Output(4).putVarint(first).toBytes());
    if (first < count) {
      put(Layout.joined(parts, position(Layout.restOf(part), first)), count - first);
    }
  }

  /** Counts the members before a position. */
  long before(byte[] position) {
    byte[] end = Layout.joined(parts, position);
    long rank = 0;
    long last = 0;
    byte[] from = new byte[0];
    for (Row part : new Scan<>(rows, parts, Layout.next(end), false, row -> row)) {
      rank += last;
      last = count(part);
      from = Layout.restOf(part.name());
    }
    byte[] first = Layout.joined(members, from);
    for (Row ignored :
        new Scan<>(rows, first, Layout.joined(members, position), false, row -> row)) {
      rank++;
    }
    return rank;
  }

  /**
   * Finds the position of a member.
   *
   * @param rank below the number of members
   */
  byte[] at(long rank) {
    long left = rank;
    byte[] from = new byte[0];
    for (Row part : Scan.of(rows, parts)) {
      from = Layout.restOf(part.name());
      if (left < count(part)) {
        break;
      }
      left -= count(part);
    }
    return position(from, left);
  }

  private byte[] position(byte[] from, long steps) {
    long left = steps;
    byte[] end = Layout.behind(members);
    for (Row row : new Scan<>(rows, Layout.joined(members, from), end, false, one -> one)) {
      if (left-- == 0) {
        return Layout.restOf(row.name());
      }
    }
    throw new IllegalStateException("a ranking has fewer members than were counted");
  }
}
