package aitta.core.strong;

import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Rows.Row;
import java.util.Arrays;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Picks a random row under a prefix without reading all rows. */
final class RandomRow {
  /** The size of the window of consecutive rows from which one row is picked uniformly. */
  static final int WINDOW_ROWS = 128;

  /**
   * Maximum number of attempts to pick a random byte that some row name has at the current offset.
   */
  private static final int TRIES = 16;

  private RandomRow() {}

  /**
   * Picks one of the {@link #WINDOW_ROWS} rows that follow a random starting row, wrapping around
   * at the end. With at most that many rows, the choice is exactly uniform. With more, no row has a
   * probability above 1 / {@link #WINDOW_ROWS}, however the row names are distributed.
   *
   * @param count the number of rows with the prefix
   */
  static @Nullable Row from(Rows rows, byte[] prefix, long count, RandomGenerator random) {
    if (count < 1) {
      return null;
    }
    Row row = count <= WINDOW_ROWS ? rows.first(prefix) : randomStart(rows, prefix, random);
    byte[] end = Layout.prefixEnd(prefix);
    for (int i = random.nextInt((int) Math.min(count, WINDOW_ROWS)); i > 0; i--) {
      Row next = rows.first(Layout.next(Objects.requireNonNull(row).name()), end);
      row = next != null ? next : rows.first(prefix);
    }
    return row;
  }

  /**
   * Picks a starting row by building its name from left to right. Wherever the remaining row names
   * differ, the next byte is chosen at random. The choice is uniform for evenly distributed names,
   * such as names that end in numbers or random letters.
   */
  private static Row randomStart(Rows rows, byte[] prefix, RandomGenerator random) {
    byte[] at = prefix;
    while (true) {
      byte[] first = Objects.requireNonNull(rows.first(at)).name();
      Row last = rows.last(at, Layout.prefixEnd(at));
      int same = Arrays.mismatch(first, Objects.requireNonNull(last).name());
      if (same < 0) {
        return last;
      }
      at = extendPrefix(rows, first, last.name(), same, random);
      if (at.length == same) {
        return Objects.requireNonNull(rows.first(at));
      }
    }
  }

  /**
   * Extends the common prefix of the rows {@code first} to {@code last} by one random byte that
   * occurs among those rows.
   */
  private static byte[] extendPrefix(
      Rows rows, byte[] first, byte[] last, int same, RandomGenerator random) {
    // -1 stands for a name that has no further byte.
    int lowest = first.length == same ? -1 : first[same] & 0xff;
    int highest = last[same] & 0xff;
    byte[] drawn = Arrays.copyOf(last, same + 1);
    for (int i = 0; i < TRIES; i++) {
      int next = random.nextInt(lowest, highest + 1);
      if (next < 0) {
        return first;
      }
      drawn[same] = (byte) next;
      // Pass a copy of the array, because the Rows implementation may keep it in a cache.
      byte[] found = Objects.requireNonNull(rows.first(drawn.clone(), Layout.next(last))).name();
      if (found[same] == drawn[same] || i == TRIES - 1) {
        return Arrays.copyOf(found, same + 1);
      }
    }
    return drawn;
  }
}
