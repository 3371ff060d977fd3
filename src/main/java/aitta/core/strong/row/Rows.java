package aitta.core.strong.row;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of key-value rows, sorted by name in unsigned byte order. The arrays are shared
 * and must not be modified. That includes the bounds of a search, which may be kept after it
 * returns.
 */
public interface Rows {
  /** A key-value pair, whose key is called the row's name. */
  record Row(byte[] name, byte @Nullable [] value) {
    /** Returns the value of a row that was read from a table, which holds no deletions. */
    public byte[] stored() {
      return Objects.requireNonNull(value);
    }

    public boolean startsWith(byte[] prefix) {
      return name.length >= prefix.length
          && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    }
  }

  /** Returns the value of a row, or null if the row does not exist. */
  byte @Nullable [] get(byte[] row);

  /** Returns the first row with {@code from <= name < to}, or null. */
  @Nullable Row first(byte[] from, byte[] to);

  /** Returns the last row with {@code from <= name < to}, or null. */
  @Nullable Row last(byte[] from, byte[] to);

  /** Returns the first row whose name starts with {@code prefix}, or null. */
  default @Nullable Row first(byte[] prefix) {
    return first(prefix, Layout.prefixEnd(prefix));
  }
}
