package aitta.core.model;

import aitta.core.codec.Hashes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Maps the name of a map field or set member to a sort key of bounded length. The name itself may
 * be as long as a value. Database rows, cursors and backups identify and order fields by their sort
 * keys.
 *
 * <p>A name of up to {@link #MAX_SHORT_BYTES} bytes is its own sort key. A longer name is split
 * after that many bytes into a prefix and a <em>suffix</em>. Its sort key is the prefix followed by
 * the SHA-256 of the whole name, so long names with the same prefix are in arbitrary order.
 */
public final class FieldNames {
  public static final int MAX_SHORT_BYTES = 1024;

  /** The length in bytes of the sort key of a name that is longer than {@link #MAX_SHORT_BYTES}. */
  public static final int LONG_SORT_KEY_BYTES = MAX_SHORT_BYTES + 32;

  private FieldNames() {}

  public static boolean isLong(byte[] name) {
    return name.length > MAX_SHORT_BYTES;
  }

  public static byte[] sortKey(byte[] name) {
    return isLong(name) ? prefixAnd(name, Hashes.sha256(name)) : name;
  }

  /**
   * Returns the bytes of a name after the first {@link #MAX_SHORT_BYTES}, which its sort key omits.
   * The result is empty for a shorter name.
   */
  public static byte[] suffix(byte[] name) {
    return Arrays.copyOfRange(name, Math.min(name.length, MAX_SHORT_BYTES), name.length);
  }

  /** Reassembles a name from the results of {@link #sortKey} and {@link #suffix}. */
  public static byte[] name(byte[] sortKey, byte[] suffix) {
    return isLong(sortKey) ? prefixAnd(sortKey, suffix) : sortKey;
  }

  private static byte[] prefixAnd(byte[] name, byte[] rest) {
    return ByteBuffer.allocate(MAX_SHORT_BYTES + rest.length)
        .put(name, 0, MAX_SHORT_BYTES)
        .put(rest)
        .array();
  }
}
