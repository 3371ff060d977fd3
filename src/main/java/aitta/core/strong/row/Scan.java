package aitta.core.strong.row;

import aitta.core.strong.row.Rows.Row;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;

/**
 * Rows of a part of the order, one after the other. Rows may change meanwhile: those ahead are
 * shown as they are when it comes to them.
 *
 * @param from included
 * @param to excluded
 * @param reversed whether to begin with the last
 * @param shown what a row stands for; null leaves it out
 */
public record Scan<T>(Rows rows, byte[] from, byte[] to, boolean reversed, Function<Row, T> shown)
    implements Iterable<T> {

  /** Scans all rows with a prefix. */
  public static Scan<Row> of(Rows rows, byte[] prefix) {
    return new Scan<>(rows, prefix, Layout.behind(prefix), false, row -> row);
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      private byte[] at = reversed ? to : from;
      private T next;

      @Override
      public boolean hasNext() {
        while (next == null && at != null) {
          Row row = reversed ? rows.last(from, at) : rows.first(at, to);
          if (row == null) {
            at = null;
          } else {
            at = reversed ? row.name() : Layout.next(row.name());
            next = shown.apply(row);
          }
        }
        return next != null;
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        T found = next;
        next = null;
        return found;
      }
    };
  }
}
