package aitta.core.quorum;

import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Order of an object's fields. Each field has a position, and these are compared as unsigned bytes.
 */
public enum PartOrder {
  /** By kind, then by the {@link FieldNames sort key} of the name. */
  NAME,
  /** Members of a ranking, lowest number first; of equal ones the lower name. */
  LOWEST,
  /** Just the reverse of {@link #LOWEST}. */
  HIGHEST;

  /** Position of a name; no field with a lower one is before it. */
  public static byte[] ofName(Key part) {
    byte[] sortKey = FieldNames.sortKey(part.part());
    return ByteBuffer.allocate(1 + sortKey.length).put(part.kind().code()).put(sortKey).array();
  }

  /** Lowest position of all members with a number, or with a worse one. */
  public byte[] from(double number) {
    return bytes(this == LOWEST ? sortable(number) : ~sortable(number)).array();
  }

  /** Lowest position behind all members with a number. */
  public byte[] behind(double number) {
    return bytes((this == LOWEST ? sortable(number) : ~sortable(number)) + 1).array();
  }

  /** Position of a member in the order {@link #LOWEST}. */
  public static byte[] ofMember(double number, byte[] name) {
    return ByteBuffer.allocate(8 + name.length).putLong(sortable(number)).put(name).array();
  }

  /** Bits that have the order of the numbers, unsigned. */
  private static long sortable(double number) {
    long bits = Double.doubleToLongBits(number + 0.0); // one zero
    return bits ^ (bits >> 63 | Long.MIN_VALUE);
  }

  private static ByteBuffer bytes(long bits) {
    return ByteBuffer.allocate(8).putLong(0, bits);
  }

  /** Name of the member at a position that {@link #ofMember} has returned. */
  public static byte[] nameAt(byte[] position) {
    return Arrays.copyOfRange(position, 8, position.length);
  }

  /** Lowest position behind another one. */
  public static byte[] next(byte[] position) {
    return Arrays.copyOf(position, position.length + 1);
  }
}
