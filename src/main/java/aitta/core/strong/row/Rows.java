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

  /** First row from this one on; null if there is none. */
  Row ceiling(byte[] row);

  /** Last row before this one; null if there is none. */
  Row lower(byte[] row);
}
