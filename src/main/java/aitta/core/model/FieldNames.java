package aitta.core.model;

import aitta.core.codec.Hashes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Maps the name of a field or member, which may be as long as a value, to a sort key of bounded
 * length. Rows, cursors and backups identify and order fields by their sort keys.
 *
 * <p>A name of up to {@link #MAX_SHORT_BYTES} is its own sort key. The sort key of a longer name is
 * its first {@link #MAX_SHORT_BYTES} followed by its SHA-256, so names are ordered by that prefix
 * and then arbitrarily. The part of a name that its sort key lacks is called its suffix.
 */
public final class FieldNames {
  public static final int MAX_SHORT_BYTES = 1024;

  /** The length of the sort key of every long name. */
  public static final int LONG_SORT_KEY_BYTES = MAX_SHORT_BYTES + 32;

  private FieldNames() {}

  public static boolean isLong(byte[] name) {
    return name.length > MAX_SHORT_BYTES;
  }

  public static byte[] sortKey(byte[] name) {
    return isLong(name) ? prefixAnd(name, Hashes.sha256(name)) : name;
  }

  /** Returns the suffix of a name, which is empty for a short name. */
  public static byte[] suffix(byte[] name) {
    return Arrays.copyOfRange(name, Math.min(name.length, MAX_SHORT_BYTES), name.length);
  }

  /** Restores a name from its sort key and its suffix. */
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
