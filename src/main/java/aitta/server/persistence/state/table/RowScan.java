package aitta.server.persistence.state.table;

import java.util.Arrays;

/**
 * Iterates over rows in order, as they were when the scan began. For one thread at a time; close it
 * soon.
 */
public interface RowScan extends AutoCloseable {
  /**
   * Goes to the next row. The first call goes to the first row.
   *
   * @return false behind the last row
   * @throws CorruptionException if data on the way there is damaged
   */
  boolean next();

  /**
   * Goes to the row before the current one; behind the last row, to that one.
   *
   * @return false before the first row; {@link #next} then goes to it
   * @throws CorruptionException if data on the way there is damaged
   */
  boolean previous();

  /**
   * Makes the next call of {@link #next} go to the first row from {@code row} on, forward or back,
   * or one of {@link #previous} to the last row before it.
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
   * Value of any row as it was when the scan began; null if there is none. {@link #seek} before
   * going on.
   */
  default byte[] get(byte[] row) {
    seek(row);
    return next() && Arrays.equals(row(), row) ? value() : null;
  }

  /** Name of the current row. */
  byte[] row();

  /** Value of the current row. */
  byte[] value();

  @Override
  void close();
}
