package aitta.core.strong;

import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Rows.Row;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/** Draws one of many rows by chance, without reading them all. */
final class RandomRow {
  /** Rows among which one is drawn by counting. */
  static final int COUNTED = 128;

  /** Tries to find a byte that occurs. */
  private static final int TRIES = 16;

  private RandomRow() {}

  /**
   * Draws a row: one of the {@link #COUNTED} that follow some place, and the first follows the
   * last. So among few it is exactly fair, and among many no row has more than one chance in that
   * number, however its name stands out.
   *
   * @param count number of rows with the prefix
   * @return null if there are none
   */
  static Row from(Rows rows, byte[] prefix, long count, RandomGenerator random) {
    if (count < 1) {
      return null;
    }
    Row row = count <= COUNTED ? rows.first(prefix) : somewhere(rows, prefix, random);
    byte[] end = Layout.behind(prefix);
    for (int i = random.nextInt((int) Math.min(count, COUNTED)); i > 0; i--) {
      Row next = rows.first(Layout.next(row.name()), end);
      row = next != null ? next : rows.first(prefix);
    }
    return row;
  }

  /**
   * Draws each byte in which the rows differ by itself: fair for names that are as dense
   * everywhere, as those that end with numbers or random letters.
   */
  private static Row somewhere(Rows rows, byte[] prefix, RandomGenerator random) {
    byte[] at = prefix;
    while (true) {
      byte[] first = rows.first(at).name();
      Row last = rows.last(at, Layout.behind(at));
      int same = Arrays.mismatch(first, last.name());
      if (same < 0) {
        return last;
      }
      at = below(rows, first, last.name(), same, random);
      if (at.length == same) {
        return rows.first(at);
      }
    }
  }

  /** Draws the beginning of some of the rows from the first to the last, one byte longer. */
  private static byte[] below(
      Rows rows, byte[] first, byte[] last, int same, RandomGenerator random) {
    int lowest = first.length == same ? -1 : first[same] & 0xff; // a name may end here
    int highest = last[same] & 0xff;
    byte[] drawn = Arrays.copyOf(last, same + 1);
    for (int i = 0; i < TRIES; i++) {
      int next = random.nextInt(lowest, highest + 1);
      if (next < 0) {
        return first;
      }
      drawn[same] = (byte) next;
      byte[] found = rows.first(drawn, Layout.next(last)).name();
      if (found[same] == drawn[same] || i == TRIES - 1) {
        return Arrays.copyOf(found, same + 1);
      }
    }
    return drawn;
  }
}
