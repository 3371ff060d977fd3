package aitta.server.persistence.journal.segment;

import aitta.core.codec.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads individual records from one segment during a replay. Each replay opens its own reader,
 * because interrupting a thread closes the file channel that the thread is reading, which would
 * break other replays on the same channel.
 */
public final class SegmentReader implements AutoCloseable {
  private final Disk.Handle file;
  private final RecordCodec codec;
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private @Nullable RecordHeader header;

  private SegmentReader(Disk.Handle file, RecordCodec codec) {
    this.file = file;
    this.codec = codec;
  }

  /**
   * Opens a segment. Returns empty if its header is corrupt or the file has been reused for another
   * segment.
   */
  public static Optional<SegmentReader> open(Disk disk, Path path, long generation)
      throws IOException {
    Disk.Handle file = disk.read(path);
    try {
      Optional<SegmentHeader> header = SegmentHeader.read(file, path);
      if (header.isPresent() && header.get().generation() == generation) {
        return Optional.of(new SegmentReader(file, new RecordCodec(header.get().salt())));
      }
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
    file.close();
    return Optional.empty();
  }

  /**
   * Reads the record at {@code offset}, and returns whether it is intact.
   *
   * @param bytes length of the record according to the index
   */
  public boolean read(int offset, int bytes) throws IOException {
    if (buffer.capacity() < bytes) {
      buffer = ByteBuffer.allocate(Math.max(bytes, 2 * buffer.capacity()));
    }
    buffer.clear().limit(bytes);
    header = null;
    if (file.read(buffer, offset) < bytes) {
      return false;
    }
    RecordHeader found = codec.decode(buffer.flip(), 0, offset, offset + bytes);
    if (found == null || found.totalBytes() != bytes) {
      return false;
    }
    header = found;
    return Hashes.crc32c(body()) == found.bodyCrc();
  }

  /**
   * Returns the body of the record at {@code offset}, or empty if the record is corrupt or has a
   * different type.
   */
  public Optional<byte[]> bodyAt(int offset, RecordType type) throws IOException {
    int end = (int) Math.min(file.size(), Integer.MAX_VALUE);
    ByteBuffer start = ByteBuffer.allocate(RecordHeader.FIXED_BYTES + RecordHeader.MAX_ID_BYTES);
    file.read(start, offset);
    RecordHeader found = codec.decode(start.flip(), 0, offset, end);
    if (found == null || found.type() != type || !read(offset, found.totalBytes())) {
      return Optional.empty();
    }
    return Optional.of(body());
  }

  /** Returns the header of the most recently read record. */
  public RecordHeader header() {
    return Objects.requireNonNull(header);
  }

  /** Returns a copy of the body of the most recently read record. */
  public byte[] body() {
    byte[] body = new byte[Objects.requireNonNull(header).bodyBytes()];
    buffer.get(header.headerBytes(), body);
    return body;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
