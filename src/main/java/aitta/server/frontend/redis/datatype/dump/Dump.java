package aitta.server.frontend.redis.datatype.dump;

import aitta.server.frontend.redis.protocol.RedisError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The type codes and the footer of a payload, which its reader and its writer share. */
final class Dump {
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int SORTED_SET = 3;
  static final int HASH = 4;
  static final int STREAM = 19;

  /** The size of the payload's footer: a 2-byte RDB version and a CRC-64 checksum. */
  static final int FOOTER = 2 + Long.BYTES;

  private static final int VERSION = 6;
  private static final long[] CHECKSUMS = new long[256];

  static {
    for (int i = 0; i < CHECKSUMS.length; i++) {
      long sum = i;
      for (int bit = 0; bit < 8; bit++) {
        sum = sum >>> 1 ^ ((sum & 1) == 0 ? 0 : 0x95AC9329AC4BC9B5L);
      }
      CHECKSUMS[i] = sum;
    }
  }

  private Dump() {}

  /** Verifies the checksum of a payload, and returns the part before the footer. */
  static ByteBuffer bodyOf(byte[] payload) {
    int end = payload.length - Long.BYTES;
    if (payload.length <= FOOTER
        || ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).getLong(end)
            != checksum(payload, end)) {
      throw new RedisError("ERR DUMP payload version or checksum are wrong");
    }
    return ByteBuffer.wrap(payload, 0, payload.length - FOOTER);
  }

  /** Completes a payload with the RDB version and the checksum. */
  static byte[] withFooter(ByteArrayOutputStream out) {
    out.write(VERSION);
    out.write(0);
    out.writeBytes(new byte[Long.BYTES]);
    byte[] payload = out.toByteArray();
    int end = payload.length - Long.BYTES;
    ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).putLong(end, checksum(payload, end));
    return payload;
  }

  static long checksum(byte[] bytes, int end) {
    long sum = 0;
    for (int i = 0; i < end; i++) {
      sum = CHECKSUMS[(int) (sum ^ bytes[i]) & 0xff] ^ sum >>> 8;
    }
    return sum;
  }
}
