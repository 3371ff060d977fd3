package aitta.server.persistence.journal.segment;

import aitta.server.support.io.ReadableFile;
import aitta.server.support.io.UncachedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Scans one segment at startup and distinguishes a torn write from corruption.
 *
 * <p>After a power loss, the pages of the last group commit may have reached the disk in any order,
 * so an invalid record is not always corruption. The segment is known to be fsynced up to the
 * highest of these offsets: {@link RecordHeader#durableBefore()} of any record, the {@link
 * DurableMark}, and the end of the segment's initial records. An invalid record before that offset
 * is corruption; the first invalid record after it is the end of the segment.
 */
public final class SegmentScan {
  /** Receives the records and corrupt regions that the scan finds, in file order. */
  public interface Visitor {
    /**
     * Called for an intact record.
     *
     * @param body the record's body, or null for {@link RecordType#EVENTS}
     */
    void intact(RecordHeader header, int offset, byte @Nullable [] body);

    /** Called for a record with an intact header and a corrupt body. */
    void damagedBody(RecordHeader header, int offset);

    /** Called for a corrupt region that contains no intact record header. */
    void damagedBytes(int offset, int bytes);
  }

  private static final int WINDOW_BYTES = 1 << 20;
  private static final int UNKNOWN = -1;

  private final ReadableFile file;
  private final RecordCodec codec;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
  private int windowAt;
  private final int end;
  // The offset up to which the file can be read. It is less than the segment's end offset if the
  // file was truncated.
  private final int readable;
  private final int mark;
  private int forcedTo;

  /**
   * Prepares a scan of one segment.
   *
   * @param end the segment's end offset if it is known, or -1 to find it by scanning
   */
  public SegmentScan(ReadableFile file, SegmentHeader header, int end) throws IOException {
    this.file = file;
    this.codec = new RecordCodec(header.salt());
    int size = (int) Math.min(file.size(), Integer.MAX_VALUE);
    this.forcedTo = end;
    this.mark = Math.max(header.headEnd(), DurableMark.read(file, header.salt()));
    this.end = end == UNKNOWN ? Math.max(size, mark) : end;
    this.readable = Math.min(size, this.end);
  }

  /**
   * Returns whether the header and all records before offset {@code end} are intact on the disk.
   */
  public static boolean isIntact(Path segment, int end) throws IOException {
    try (UncachedFile file = new UncachedFile(segment)) {
      SegmentHeader header = SegmentHeader.readAt(0, file, segment).orElse(null);
      if (header == null) {
        return false;
      }
      SegmentScan scan = new SegmentScan(file, header, end);
      for (int offset = SegmentHeader.FIRST_RECORD; offset < end; ) {
        RecordHeader record = scan.headerAt(offset);
        if (record == null || !scan.bodyIsIntact(record, offset)) {
          return false;
        }
        offset += record.totalBytes();
      }
      return true;
    }
  }

  /** Scans the segment and returns where it ends. */
  public int run(Visitor visitor) throws IOException {
    int offset = SegmentHeader.FIRST_RECORD;
    int highestMark = mark;
    while (offset < end) {
      RecordHeader header = headerAt(offset);
      if (header != null && bodyIsIntact(header, offset)) {
        visitor.intact(header, offset, controlBody(header, offset));
        highestMark = Math.max(highestMark, header.durableBefore());
        offset += header.totalBytes();
        continue;
      }
      if (forcedTo == UNKNOWN) {
        forcedTo = Math.max(highestMark, highestMarkFrom(offset));
      }
      if (offset >= forcedTo) {
        return offset;
      }
      if (header != null) {
        visitor.damagedBody(header, offset);
        offset += header.totalBytes();
      } else {
        int next = nextHeader(offset + RecordHeader.ALIGNMENT);
        visitor.damagedBytes(offset, next - offset);
        offset = next;
      }
    }
    return offset;
  }

  /**
   * Returns the offset of the first intact header at or after {@code offset}, or the segment's end
   * offset if there is none.
   */
  private int nextHeader(int offset) throws IOException {
    int at = offset;
    while (at < readable && headerAt(at) == null) {
      at += RecordHeader.ALIGNMENT;
    }
    return at < readable ? at : end;
  }

  private int highestMarkFrom(int offset) throws IOException {
    int highest = 0;
    int at = nextHeader(offset);
    while (at < end) {
      RecordHeader header = Objects.requireNonNull(headerAt(at));
      highest = Math.max(highest, header.durableBefore());
      at = nextHeader(at + header.totalBytes());
    }
    return highest;
  }

  private @Nullable RecordHeader headerAt(int offset) throws IOException {
    int need = RecordHeader.FIXED_BYTES + RecordHeader.MAX_ID_BYTES;
    if (!holds(offset, Math.min(need, readable - offset))) {
      load(offset);
    }
    return codec.decode(window, offset - windowAt, offset, end);
  }

  private boolean bodyIsIntact(RecordHeader header, int offset) throws IOException {
    int at = offset + header.headerBytes();
    int left = header.bodyBytes();
    crc.reset();
    while (left > 0) {
      if (!holds(at, Math.min(left, WINDOW_BYTES))) {
        load(at);
      }
      int part = Math.min(left, windowAt + window.limit() - at);
      if (part <= 0) {
        return false; // The file is truncated.
      }
      crc.update(window.array(), at - windowAt, part);
      at += part;
      left -= part;
    }
    return (int) crc.getValue() == header.bodyCrc();
  }

  private byte @Nullable [] controlBody(RecordHeader header, int offset) throws IOException {
    if (header.type() == RecordType.EVENTS) {
      return null;
    }
    byte[] body = new byte[header.bodyBytes()];
    file.read(ByteBuffer.wrap(body), (long) offset + header.headerBytes());
    return body;
  }

  private boolean holds(int offset, int bytes) {
    return offset >= windowAt && offset + bytes <= windowAt + window.limit();
  }

  private void load(int offset) throws IOException {
    windowAt = offset;
    window.clear();
    int read = file.read(window, offset);
    window.limit(Math.max(0, Math.min(read, end - offset)));
  }
}
