package aitta.core.strong;

import java.nio.ByteBuffer;

/**
 * The metadata of a stream.
 *
 * @param first the id of the first entry, or {@link StreamId#ZERO} if the stream is empty. It is
 *     stored because a search for it would scan the rows of all deleted entries
 * @param last the highest id ever added, which the next entry must exceed
 * @param deleted the highest id of an entry that was deleted by its id rather than by trimming
 * @param added the number of entries ever added
 */
public record StreamHead(StreamId first, StreamId last, StreamId deleted, long added) {
  static final int BYTES = 3 * StreamId.BYTES + Long.BYTES;

  static final StreamHead EMPTY = new StreamHead(StreamId.ZERO, StreamId.ZERO, StreamId.ZERO, 0);

  /** Decodes the result of {@link #encode}. */
  public static StreamHead decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new StreamHead(
        StreamId.readFrom(in), StreamId.readFrom(in), StreamId.readFrom(in), in.getLong());
  }

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .put(first.bytes())
        .put(last.bytes())
        .put(deleted.bytes())
        .putLong(added)
        .array();
  }
}
