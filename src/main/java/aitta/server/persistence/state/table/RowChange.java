package aitta.server.persistence.state.table;

import org.jspecify.annotations.Nullable;

/**
 * A put or a delete of one row. Arrays are shared, not copied, and must not be modified.
 *
 * @param row the row key, 1 to {@link #MAX_ROW_BYTES} bytes; keys are ordered as unsigned bytes
 * @param value the new value, or null to delete the row
 */
public record RowChange(byte[] row, byte @Nullable [] value) {
  public static final int MAX_ROW_BYTES = 4096;

  public RowChange {
    checkRow(row);
  }

  public static RowChange put(byte[] row, byte[] value) {
    if (value == null) {
      throw new IllegalArgumentException(
          "a put needs a non-null value; use delete to remove a row");
    }
    return new RowChange(row, value);
  }

  public static RowChange delete(byte[] row) {
    return new RowChange(row, null);
  }

  public boolean isDelete() {
    return value == null;
  }

  public static void checkRow(byte[] row) {
    if (row.length < 1 || row.length > MAX_ROW_BYTES) {
      throw new IllegalArgumentException(
          "a row key must have 1 to " + MAX_ROW_BYTES + " bytes, not " + row.length);
    }
  }
}
