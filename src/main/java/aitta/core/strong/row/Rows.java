package aitta.core.strong.row;

import java.util.Arrays;

/** Rows in the order of their unsigned bytes. The arrays are shared and must not be written to. */
public interface Rows {
  /** A row with its value. */
  record Row(byte[] name, byte[] value) {
    public boolean startsWith(byte[] prefix) {
      return name.length >= prefix.length
          && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    }
  }

  /** Value of the row; null if there is none. */
  byte[] get(byte[] row);

  /** Returns the first row with {@code from <= name < to}, or null. */
  Row first(byte[] from, byte[] to);

  /** Returns the last row with {@code from <= name < to}, or null. */
  Row last(byte[] from, byte[] to);

  /** Returns the first row whose name starts with {@code prefix}, or null. */
  default Row first(byte[] prefix) {
    return first(prefix, Layout.behind(prefix));
  }
}
