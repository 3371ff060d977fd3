package aitta.core.strong;

import java.nio.ByteBuffer;

/**
 * What a stream knows beside its entries.
 *
 * @param first id of the first entry, {@link StreamId#ZERO} for none: who searched for it would
 *     pass the rows of all that were deleted before it
 * @param last highest id ever, which the next entry has to exceed
 * @param deleted highest id of an entry that was deleted by its id
 * @param added entries that there ever were
 */
public record StreamHead(StreamId first, StreamId last, StreamId deleted, long added) {
  static final int BYTES = 3 * StreamId.BYTES + Long.BYTES;

  static final StreamHead EMPTY = new StreamHead(StreamId.ZERO, StreamId.ZERO, StreamId.ZERO, 0);

  /** Decodes the value of the part that has no name. */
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
