package aitta.server.persistence.journal.segment;

import aitta.core.codec.Hashes;
import aitta.server.support.io.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The first 64 bytes of a segment file. A {@link DurableMark} and the records follow. The last 64
 * bytes of the file repeat the header, because no record can be verified without it.
 *
 * @param generation the segment's number within its journal; never reused
 * @param salt a random value that distinguishes this segment's records from stale bytes in a reused
 *     file
 * @param segmentBytes size of the file when it was created
 * @param createdAtMillis creation time in milliseconds since the Unix epoch; informational only
 * @param headEnd the offset just after the segment's initial records, which are fsynced before the
 *     file gets its segment name
 */
public record SegmentHeader(
    long generation, long salt, int segmentBytes, long createdAtMillis, int headEnd) {
  public static final int BYTES = 64;
  public static final int FIRST_RECORD = 128;
  static final int FORMAT = 2;
  // The ASCII bytes of "AITTAJNL".
  private static final long MAGIC = 0x41495454414a4e4cL;

  ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putLong(MAGIC).putInt(FORMAT).putInt(segmentBytes);
    bytes.putLong(generation).putLong(salt).putLong(createdAtMillis).putInt(headEnd);
    bytes.putInt(BYTES - 4, Hashes.crc32c(bytes.array(), BYTES - 4));
    return bytes.clear();
  }

  /**
   * Reads the header of a segment file. Returns empty if both copies are corrupt.
   *
   * @throws JournalException if the header is intact but has another format
   */
  public static Optional<SegmentHeader> read(ReadableFile file, Path path) throws IOException {
    Optional<SegmentHeader> first = readAt(0, file, path);
    return first.isPresent() ? first : readAt(Math.max(0, file.size() - BYTES), file, path);
  }

  static Optional<SegmentHeader> readAt(long offset, ReadableFile file, Path path)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    int read = file.read(bytes, offset);
    if (read < BYTES
        || bytes.getLong(0) != MAGIC
        || bytes.getInt(BYTES - 4) != Hashes.crc32c(bytes.array(), BYTES - 4)) {
      return Optional.empty();
    }
    if (bytes.getInt(8) != FORMAT) {
      throw new JournalException(
          String.format(
              "%s has format %s, but this version of Aitta supports only format %s; run the version"
                  + " that wrote it, or a newer one",
              path, bytes.getInt(8), FORMAT));
    }
    return Optional.of(
        new SegmentHeader(
            bytes.getLong(16),
            bytes.getLong(24),
            bytes.getInt(12),
            bytes.getLong(32),
            bytes.getInt(40)));
  }
}
