package aitta.server.persistence.journal.segment;

import aitta.core.codec.Hashes;
import aitta.server.support.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A field after the segment header that stores the offset up to which the segment was fsynced.
 * Recovery uses this offset to distinguish corruption of the last group commit from a torn write.
 * The field is written only when the journal is idle or closed; while the journal is busy, each
 * record's header carries the offset instead.
 *
 * <p>The field starts at byte 64 of the file. It consists of the offset (4 bytes) and a CRC32C of
 * the segment's salt and that offset (4 bytes).
 */
final class DurableMark {
  private static final int AT = SegmentHeader.BYTES;
  private static final int BYTES = 8;

  private DurableMark() {}

  /**
   * Stores {@code durable}, the offset up to which the segment has been fsynced. This write is not
   * itself fsynced.
   */
  static void write(Disk.Handle file, long salt, int durable) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putInt(durable).putInt(crc(salt, durable));
    file.write(bytes.flip(), AT);
  }

  /**
   * Returns the stored offset up to which the segment was fsynced. Returns 0 if the checksum is
   * wrong, for example because the file was last used for a segment with another salt.
   */
  static int read(ReadableFile file, long salt) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    int durable = file.read(bytes, AT) < BYTES ? 0 : bytes.getInt(0);
    return bytes.getInt(4) == crc(salt, durable) ? durable : 0;
  }

  private static int crc(long salt, int durable) {
    return Hashes.crc32c(ByteBuffer.allocate(12).putLong(salt).putInt(durable).array());
  }
}
