package aitta.core.strong.row;

import aitta.core.strong.row.Rows.Row;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lazy scan over a range of rows. Rows may change during the scan, and each row is read only when
 * the scan reaches it.
 *
 * @param from the inclusive lower bound
 * @param to the exclusive upper bound
 * @param reversed whether to scan in descending order
 * @param shown maps a row to its result, or to null to skip the row
 */
public record Scan<T>(
    Rows rows, byte[] from, byte[] to, boolean reversed, Function<Row, @Nullable T> shown)
    implements Iterable<T> {

  /** Scans all rows whose names start with {@code prefix}. */
  public static Scan<Row> of(Rows rows, byte[] prefix) {
    return new Scan<>(rows, prefix, Layout.prefixEnd(prefix), false, row -> row);
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      private byte @Nullable [] at = reversed ? to : from;
      private @Nullable T next;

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
        return Objects.requireNonNull(found);
      }
    };
  }
}
