package aitta.server.persistence.state.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over rows in order, as they were when the scan was opened. A scan is not thread-safe and
 * should be closed promptly.
 */
public interface RowScan extends AutoCloseable {
  /**
   * Moves to the next row. The first call moves to the first row.
   *
   * @return false if there are no more rows
   * @throws CorruptionException if the scan encounters corrupt data; a scan that starts at a later
   *     key may still work
   */
  boolean next();

  /**
   * Moves to the previous row. If the scan is past the end, moves to the last row.
   *
   * @return false if there is no previous row; {@link #next} then moves to the first row
   * @throws CorruptionException if the scan encounters corrupt data
   */
  boolean previous();

  /**
   * Positions the scan just before the key {@code row}, which may be ahead of or before the current
   * position. {@link #next} then moves to the first row at or after that key, and {@link #previous}
   * to the last row before it.
   */
  void seek(byte[] row);

  /**
   * Moves to the first row with {@code from <= row < to}. Deleted rows outside of that range add
   * nothing to the cost. Call {@link #seek} before stepping if there is no such row.
   */
  default boolean seekFirst(byte[] from, byte[] to) {
    seek(from);
    return next() && Arrays.compareUnsigned(row(), to) < 0;
  }

  /** Moves to the last row with {@code from <= row < to}, like {@link #seekFirst}. */
  default boolean seekLast(byte[] from, byte[] to) {
    seek(to);
    return previous() && Arrays.compareUnsigned(row(), from) >= 0;
  }

  /**
   * Returns the value that any row had when the scan was opened, or null if it did not exist. This
   * does not move the scan.
   */
  byte @Nullable [] get(byte[] row);

  /**
   * Releases the scan's memory until its next use. The scan still shows the rows as they were when
   * it was opened. Call {@link #seek} before iterating further.
   */
  default void suspend() {}

  /** Returns the table's mark when the scan was opened, or {@link TableMark#NONE}. */
  TableMark mark();

  /** Returns the key of the current row. */
  byte[] row();

  /** Returns the value of the current row. */
  byte[] value();

  @Override
  void close();
}
