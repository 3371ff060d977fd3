package aitta.server.persistence.journal.index;

import aitta.server.persistence.journal.segment.RecordType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Encodes the records at the head of each segment: older segments in use, and the marks of all ids.
 * With these, older segments can be deleted in any order.
 */
public final class SegmentHead {
  /** Largest body of one record of marks. */
  private static final int CHUNK_BYTES = 64 << 10;

  private static final int EXTENT_BYTES = 12;
  private static final int MARK_BYTES = 18;

  private SegmentHead() {}

  /** Body of {@link RecordType#SEGMENTS}: {@code (long generation, int end)*}. */
  public static byte[] segments(List<Segments.Extent> extents) {
    ByteBuffer body = ByteBuffer.allocate(extents.size() * EXTENT_BYTES);
    extents.forEach(extent -> body.putLong(extent.generation()).putInt(extent.end()));
    return body.array();
  }

  static List<Segments.Extent> readSegments(byte[] bytes) {
    ByteBuffer body = ByteBuffer.wrap(bytes);
    List<Segments.Extent> extents = new ArrayList<>();
    while (body.hasRemaining()) {
      extents.add(new Segments.Extent(body.getLong(), body.getInt()));
    }
    return extents;
  }

  /** Body of {@link RecordType#DROPPED}: {@code (long generation)*}. */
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
   * Bodies of {@link RecordType#MARKS}: {@code (short length, id, long highest, long deletedTo)*}
   * each.
   */
  public static List<byte[]> marks(Collection<IdIndex> ids) {
    List<byte[]> bodies = new ArrayList<>();
    ByteBuffer body = ByteBuffer.allocate(CHUNK_BYTES);
    for (Iterator<IdIndex> each = ids.iterator(); each.hasNext(); ) {
      IdIndex id = each.next();
      if (body.remaining() < MARK_BYTES + id.idBytes().length) {
        bodies.add(filled(body));
        body.clear();
      }
      IdIndex.Marks marks = id.marks();
      body.putShort((short) id.idBytes().length).put(id.idBytes());
      body.putLong(marks.highest()).putLong(marks.deletedTo());
    }
    if (body.position() > 0) {
      bodies.add(filled(body));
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

  private static byte[] filled(ByteBuffer body) {
    byte[] bytes = new byte[body.position()];
    body.get(0, bytes);
    return bytes;
  }
}
