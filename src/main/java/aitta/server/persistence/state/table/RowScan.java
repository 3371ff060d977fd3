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
