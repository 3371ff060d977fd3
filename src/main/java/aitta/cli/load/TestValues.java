package aitta.cli.load;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Generates the values for a load test and checks the values that are read back. Immutable.
 *
 * <p>A value starts with four 32-bit integers: a magic number, the key index, the write's sequence
 * number, and a CRC32C checksum of all other bytes. Random, incompressible bytes fill the rest.
 */
final class TestValues {
  /** The size of a value's header, and therefore the minimum size of a value. */
  static final int MIN_BYTES = 16;

  private static final int MAGIC = 0x41495431; // The magic number: "AIT1" in ASCII.
  private static final int CHECKSUM_AT = 12;
  private static final int SHIFTS = 4096;

  private final byte[] filler;

  TestValues(int bytes) {
    filler = new byte[bytes + SHIFTS];
    new SplittableRandom(1).nextBytes(filler);
  }

  /** Appends the value that write {@code number} stores under {@code key}. */
  void put(ByteBuffer out, int key, int number) {
    int from = MIN_BYTES + Math.floorMod(key * 31 + number, SHIFTS);
    int length = filler.length - SHIFTS - MIN_BYTES;
    ByteBuffer header = ByteBuffer.allocate(MIN_BYTES).putInt(MAGIC).putInt(key).putInt(number);
    out.put(header.putInt(checksum(header.array(), filler, from, length)).array());
    out.put(filler, from, length);
  }

  /** Returns whether the load generator has written exactly this value, and to this key. */
  static boolean isIntact(byte[] value, int key) {
    ByteBuffer header = ByteBuffer.wrap(value);
    return value.length >= MIN_BYTES
        && header.getInt() == MAGIC
        && header.getInt() == key
        && header.getInt(CHECKSUM_AT)
            == checksum(value, value, MIN_BYTES, value.length - MIN_BYTES);
  }

  /** Returns the sequence number of the write that produced an intact value. */
  static int numberOf(byte[] value) {
    return ByteBuffer.wrap(value).getInt(8);
  }

  private static int checksum(byte[] header, byte[] rest, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(header, 0, CHECKSUM_AT);
    crc.update(rest, from, length);
    return (int) crc.getValue();
  }
}
