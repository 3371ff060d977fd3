package aitta.cli.load;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Generates the values for a load test and checks the values that are read back. Not thread-safe.
 *
 * <p>A value starts with four 32-bit integers: a magic number, the key index, the write's sequence
 * number, and a CRC32C checksum of all other bytes. Random, incompressible bytes fill the rest.
 */
final class TestValues {
  /** Result of checking a value. */
  enum Finding {
    GOOD,
    /** The value was not written by the load generator, or was corrupted afterwards. */
    DAMAGED,
    /** The value is intact, but belongs to another key. */
    MISPLACED
  }

  /** The size of a value's header, and therefore the minimum size of a value. */
  static final int MIN_BYTES = 16;

  private static final int MAGIC = 0x41495431; // The magic number: "AIT1" in ASCII.
  private static final int CHECKSUM_AT = 12;
  private static final int SHIFTS = 4096;

  private final int bytes;
  private final byte[] filler;
  private final byte[] value;
  private final ByteBuffer view;
  private final CRC32C crc = new CRC32C();

  TestValues(int bytes) {
    this.bytes = bytes;
    this.filler = new byte[bytes + SHIFTS];
    new SplittableRandom(1).nextBytes(filler);
    this.value = new byte[bytes];
    this.view = ByteBuffer.wrap(value);
  }

  /**
   * Generates the value that write {@code number} stores under {@code key}, and appends it to
   * {@code out}.
   */
  void put(ByteBuffer out, int key, int number) {
    System.arraycopy(filler, Math.floorMod(key * 31 + number, SHIFTS), value, 0, bytes);
    view.putInt(0, MAGIC).putInt(4, key).putInt(8, number);
    view.putInt(CHECKSUM_AT, checksum(value, 0, bytes));
    out.put(value);
  }

  Finding check(byte[] in, int offset, int length, int key) {
    ByteBuffer found = ByteBuffer.wrap(in);
    if (length < MIN_BYTES
        || found.getInt(offset) != MAGIC
        || found.getInt(offset + CHECKSUM_AT) != checksum(in, offset, length)) {
      return Finding.DAMAGED;
    }
    return found.getInt(offset + 4) == key ? Finding.GOOD : Finding.MISPLACED;
  }

  /** Returns the sequence number of the write that produced a valid value. */
  static int numberOf(byte[] in, int offset) {
    return ByteBuffer.wrap(in).getInt(offset + 8);
  }

  private int checksum(byte[] in, int offset, int length) {
    crc.reset();
    crc.update(in, offset, CHECKSUM_AT);
    crc.update(in, offset + MIN_BYTES, length - MIN_BYTES);
    return (int) crc.getValue();
  }
}
