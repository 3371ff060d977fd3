package aitta.core.request;

import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The order in which an object's fields are read. In each order, a field has a <em>position</em>: a
 * byte string that encodes its name and, if relevant, its score. Positions are compared as unsigned
 * bytes.
 */
public enum FieldOrder {
  /** Orders fields by kind, then by the {@link FieldNames sort key} of their name. */
  NAME,
  /**
   * Orders the members of a sorted set by ascending score, and members with equal scores by name.
   */
  LOWEST,
  /** The reverse of {@link #LOWEST}. */
  HIGHEST;

  /** Returns the byte string by which a field sorts in {@link #NAME} order. */
  public static byte[] ofName(Key field) {
    byte[] sortKey = FieldNames.sortKey(field.part());
    return ByteBuffer.allocate(1 + sortKey.length)
        .put(field.partKind().code())
        .put(sortKey)
        .array();
  }

  /**
   * Returns a bound that sorts, in this order, directly before all sorted set members with the
   * given score.
   */
  public byte[] from(double number) {
    return bytes(this == LOWEST ? sortable(number) : ~sortable(number)).array();
  }

  /**
   * Returns a bound that sorts, in this order, directly after all sorted set members with the given
   * score.
   */
  public byte[] after(double number) {
    return bytes((this == LOWEST ? sortable(number) : ~sortable(number)) + 1).array();
  }

  /**
   * Returns the byte string by which a sorted set member sorts in {@link #LOWEST} order: its
   * encoded score, followed by its name.
   */
  public static byte[] ofMember(double number, byte[] name) {
    return ByteBuffer.allocate(8 + name.length).putLong(sortable(number)).put(name).array();
  }

  /** Encodes a score as bits whose unsigned order equals the numeric order of the scores. */
  private static long sortable(double number) {
    long bits = Double.doubleToLongBits(number + 0.0); // turns -0.0 into 0.0
    return bits ^ (bits >> 63 | Long.MIN_VALUE);
  }

  private static ByteBuffer bytes(long bits) {
    return ByteBuffer.allocate(8).putLong(0, bits);
  }

  /** Extracts the member's name from a result of {@link #ofMember}. */
  public static byte[] nameAt(byte[] position) {
    return Arrays.copyOfRange(position, 8, position.length);
  }

  /** Returns the smallest byte string that is greater than the given one. */
  public static byte[] next(byte[] position) {
    return Arrays.copyOf(position, position.length + 1);
  }
}
