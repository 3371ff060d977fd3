package aitta.server.persistence.journal.segment;

import aitta.core.codec.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A field after the segment header that stores the offset up to which the segment was fsynced. It
 * is written when the journal is idle or closed, so that recovery can distinguish corruption of the
 * last group commit from a torn write. While the journal is busy, each record carries this offset
 * instead.
 *
 * <pre>
 * 64 int offset, 68 int CRC32C of salt and offset
 * </pre>
 */
final class DurableMark {
  private static final int AT = SegmentHeader.BYTES;
  private static final int BYTES = 8;

  private DurableMark() {}

  /** Writes the mark without forcing it to disk. */
  static void write(Disk.Handle file, long salt, int durable) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putInt(durable).putInt(crc(salt, durable));
    file.write(bytes.flip(), AT);
  }

  /** Returns the stored durable offset, or 0 if its checksum does not match this salt. */
  static int read(Disk.Handle file, long salt) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    int durable = file.read(bytes, AT) < BYTES ? 0 : bytes.getInt(0);
    return bytes.getInt(4) == crc(salt, durable) ? durable : 0;
  }

  private static int crc(long salt, int durable) {
    return Hashes.crc32c(ByteBuffer.allocate(12).putLong(salt).putInt(durable).array());
  }
}
