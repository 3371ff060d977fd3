package aitta.server.persistence.journal.segment;

import aitta.core.codec.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads single records of one segment, for a replay. Each replay opens its own reader: interrupting
 * its thread closes the channel, which must not affect others.
 */
public final class SegmentReader implements AutoCloseable {
  private final Disk.Handle file;
  private final RecordCodec codec;
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private RecordHeader header;

  private SegmentReader(Disk.Handle file, RecordCodec codec) {
    this.file = file;
    this.codec = codec;
  }

  /** Opens a segment; empty if the file is damaged or was reused since. */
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
   * Reads the record at {@code offset}; false if it is not intact.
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

  /** Body of the record of this type at {@code offset}; empty if there is no intact one. */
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

  /** Header of the record read last. */
  public RecordHeader header() {
    return header;
  }

  /** Body of the record read last, as a new array. */
  public byte[] body() {
    byte[] body = new byte[header.bodyBytes()];
    buffer.get(header.headerBytes(), body);
    return body;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
