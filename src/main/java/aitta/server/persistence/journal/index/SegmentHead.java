package aitta.server.persistence.journal.index;

import aitta.server.persistence.journal.segment.RecordType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Encodes the head of a segment, which consists of its initial records. These list the older
 * segments in use and, for every persistence id, the highest sequence number and the sequence
 * number up to which events are deleted. Because each segment repeats this information, older
 * segments can be deleted in any order.
 */
public final class SegmentHead {
  /** The maximum body size of one {@link RecordType#MARKS} record. */
  private static final int CHUNK_BYTES = 64 << 10;

  private static final int EXTENT_BYTES = 12;
  private static final int MARK_BYTES = 18;

  private SegmentHead() {}

  /**
   * Encodes the body of a {@link RecordType#SEGMENTS} record. For each segment, the body contains
   * the segment number (8 bytes) and the end offset (4 bytes).
   */
  public static byte[] segments(List<Segments.Extent> extents) {
    ByteBuffer body = ByteBuffer.allocate(extents.size() * EXTENT_BYTES);
    extents.forEach(extent -> body.putLong(extent.generation()).putInt(extent.end()));
    return body.array();
  }

  /** Returns the end offsets by segment number. */
  static Map<Long, Integer> readSegments(byte[] bytes) {
    ByteBuffer body = ByteBuffer.wrap(bytes);
    Map<Long, Integer> ends = new HashMap<>();
    while (body.hasRemaining()) {
      ends.put(body.getLong(), body.getInt());
    }
    return ends;
  }

  /**
   * Encodes the body of a {@link RecordType#DROPPED} record, which is a sequence of 8-byte segment
   * numbers.
   */
  public static byte[] dropped(List<Long> generations) {
    ByteBuffer body = ByteBuffer.allocate(generations.size() * Long.BYTES);
    generations.forEach(body::putLong);
    return body.array();
  }

  static List<Long> readDropped(byte[] bytes) {
    ByteBuffer body = ByteBuffer.wrap(bytes);
    List<Long> generations = new ArrayList<>();
    while (body.hasRemaining()) {
      generations.add(body.getLong());
    }
    return generations;
  }

  /**
   * Encodes the sequence numbers of all persistence ids as bodies of {@link RecordType#MARKS}
   * records. Each entry consists of the id's length (2 bytes), the id in UTF-8, the highest
   * sequence number (8 bytes), and the sequence number up to which events are deleted (8 bytes).
   */
  public static List<byte[]> marks(Collection<IdIndex> ids) {
    List<byte[]> bodies = new ArrayList<>();
    ByteBuffer body = ByteBuffer.allocate(CHUNK_BYTES);
    for (IdIndex id : ids) {
      if (body.remaining() < MARK_BYTES + id.idBytes().length) {
        bodies.add(Arrays.copyOf(body.array(), body.position()));
        body.clear();
      }
      IdIndex.Marks marks = id.marks();
      body.putShort((short) id.idBytes().length).put(id.idBytes());
      body.putLong(marks.highest()).putLong(marks.deletedTo());
    }
    if (body.position() > 0) {
      bodies.add(Arrays.copyOf(body.array(), body.position()));
    }
    return bodies;
  }

  static void readMarks(byte[] bytes, BiConsumer<String, IdIndex.Marks> each) {
    ByteBuffer body = ByteBuffer.wrap(bytes);
    while (body.hasRemaining()) {
      byte[] id = new byte[Short.toUnsignedInt(body.getShort())];
      body.get(id);
      each.accept(
          new String(id, StandardCharsets.UTF_8),
          new IdIndex.Marks(body.getLong(), body.getLong()));
    }
  }
}
