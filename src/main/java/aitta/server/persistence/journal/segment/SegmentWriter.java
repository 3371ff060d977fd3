package aitta.server.persistence.journal.segment;

import aitta.core.codec.Rope;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends records to the newest segment through a buffer. A writer must not be used again after
 * {@link #flush} or {@link #force} has failed. Not thread-safe.
 */
public final class SegmentWriter implements AutoCloseable {
  private static final byte[] PADDING = new byte[RecordHeader.ALIGNMENT];

  private final SegmentHeader header;
  private final Disk.Handle file;
  private final RecordCodec codec;
  // All segment writers share one buffer, because direct memory is freed only by garbage
  // collection.
  private final ByteBuffer buffer;
  private int flushed = SegmentHeader.FIRST_RECORD;
  private int durable = SegmentHeader.FIRST_RECORD;

  public SegmentWriter(SegmentHeader header, Disk.Handle file, ByteBuffer buffer)
      throws IOException {
    this.header = header;
    this.file = file;
    this.codec = new RecordCodec(header.salt());
    this.buffer = buffer.clear();
    file.write(header.encode(), 0);
    file.write(header.encode(), capacity() - SegmentHeader.BYTES);
  }

  public long generation() {
    return header.generation();
  }

  /** Returns the file offset at which the next record will be written. */
  public int position() {
    return flushed + buffer.position();
  }

  /** Returns the offset up to which the segment has been fsynced. */
  public int durable() {
    return durable;
  }

  /** Returns the size of the segment's file. */
  public int capacity() {
    return header.segmentBytes();
  }

  public int freeBytes() {
    return capacity() - SegmentHeader.BYTES - position();
  }

  /** Appends a record and returns its offset. The file grows if the record does not fit. */
  public int append(RecordHeader record, Rope body) throws IOException {
    int offset = position();
    if (buffer.remaining() < record.headerBytes()) {
      flush();
    }
    codec.encode(record, buffer, offset);
    for (Rope.Slice slice : body.slices()) {
      copy(slice.array(), slice.from(), slice.length());
    }
    copy(PADDING, 0, record.totalBytes() - record.headerBytes() - record.bodyBytes());
    return offset;
  }

  private void copy(byte[] bytes, int from, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      int part = Math.min(length - done, buffer.remaining());
      buffer.put(bytes, from + done, part);
      done += part;
    }
  }

  public void flush() throws IOException {
    int bytes = buffer.position();
    if (bytes > 0) {
      file.write(buffer.flip(), flushed);
      buffer.clear();
      flushed += bytes;
      if (freeBytes() < 0) {
        file.write(header.encode(), flushed);
      }
    }
  }

  public void force() throws IOException {
    flush();
    file.force();
    durable = flushed;
  }

  /**
   * Stores the offset of the last fsync in the segment's {@link DurableMark} field. This write is
   * not itself fsynced.
   */
  public void writeDurableMark() throws IOException {
    DurableMark.write(file, header.salt(), durable);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
