package aitta.server.persistence.journal.segment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the record headers of one segment. Not thread-safe.
 *
 * <p>Segment files are reused without being wiped, so a header's checksum also covers the segment's
 * random salt and the record's file offset. Stale bytes, or a record embedded in a client's value,
 * are therefore never mistaken for a record.
 *
 * <p>A record has the following layout. {@link RecordHeader} explains the fields.
 *
 * <pre>
 * offset  type   field
 *      0  int    CRC32C of the salt, the record's file offset and the rest of the header
 *      4  byte   format version
 *      5  byte   record type
 *      6  short  length of the persistence id
 *      8  int    length of the body
 *     12  int    CRC32C of the body
 *     16  int    durableBefore
 *     20  int    number of events
 *     24  long   firstSeqNr
 *     32  long   lastSeqNr
 *     40  long   previousSeqNr
 *     48  long   deletedTo
 *     56  bytes  persistence id in UTF-8, which ends the header
 * </pre>
 *
 * <p>The body follows, padded with zeros so that the record's length is a multiple of 8.
 */
public final class RecordCodec {
  static final byte FORMAT = 1;

  private final CRC32C crc = new CRC32C();
  private final ByteBuffer seed = ByteBuffer.allocate(12);

  RecordCodec(long salt) {
    seed.putLong(0, salt);
  }

  /**
   * Writes {@code header} at the buffer's current position. {@code offset} is the record's offset
   * in the segment file.
   */
  void encode(RecordHeader header, ByteBuffer to, int offset) {
    int at = to.position();
    to.putInt(0).put(FORMAT).put(header.type().code()).putShort((short) header.idBytes().length);
    to.putInt(header.bodyBytes()).putInt(header.bodyCrc());
    to.putInt(header.durableBefore()).putInt(header.events());
    to.putLong(header.firstSeqNr()).putLong(header.lastSeqNr());
    to.putLong(header.previousSeqNr()).putLong(header.deletedTo());
    to.put(header.idBytes());
    to.putInt(at, checksum(to, at, to.position(), offset));
  }

  /**
   * Decodes the header at index {@code at} of {@code from}. Returns null if no valid header is
   * there.
   *
   * @param offset the segment file offset that corresponds to {@code at}
   * @param end the segment's end offset; a record that extends past it is invalid
   */
  @Nullable RecordHeader decode(ByteBuffer from, int at, int offset, int end) {
    if (from.limit() - at < RecordHeader.FIXED_BYTES || from.get(at + 4) != FORMAT) {
      return null;
    }
    RecordType type = RecordType.of(from.get(at + 5));
    int idLength = Short.toUnsignedInt(from.getShort(at + 6));
    int headerBytes = RecordHeader.FIXED_BYTES + idLength;
    int bodyBytes = from.getInt(at + 8);
    if (type == null
        || idLength > RecordHeader.MAX_ID_BYTES
        || bodyBytes < 0
        || (long) offset + headerBytes + bodyBytes > end
        || at + headerBytes > from.limit()
        || checksum(from, at, at + headerBytes, offset) != from.getInt(at)) {
      return null;
    }
    byte[] id = new byte[idLength];
    from.get(at + RecordHeader.FIXED_BYTES, id);
    return new RecordHeader(
        type,
        id,
        from.getInt(at + 20),
        from.getLong(at + 24),
        from.getLong(at + 32),
        from.getLong(at + 40),
        from.getLong(at + 48),
        bodyBytes,
        from.getInt(at + 12),
        from.getInt(at + 16));
  }

  private int checksum(ByteBuffer buffer, int at, int end, int offset) {
    seed.putInt(8, offset);
    crc.reset();
    crc.update(seed.array());
    crc.update(buffer.duplicate().limit(end).position(at + 4));
    return (int) crc.getValue();
  }
}
