package aitta.server.persistence.journal.segment;

import aitta.core.codec.Hashes;
import java.nio.charset.StandardCharsets;

/**
 * Header of a record, in front of its body.
 *
 * @param idBytes persistence id in UTF-8, empty for records without one; not to be modified
 * @param events number of events in the body
 * @param firstSeqNr first sequence number in the body
 * @param lastSeqNr last sequence number in the body; for a deletion, the highest of the id
 * @param previousSeqNr last sequence number of the id before this record, 0 if there was none;
 *     reveals a lost record and its id
 * @param deletedTo deletion mark of the id, repeated so that a lost deletion does no harm
 * @param bodyCrc CRC32C of the body
 * @param durableBefore offset in this segment up to which everything was on disk when this record
 *     was written; what is unreadable there is damage, not an interrupted write
 */
public record RecordHeader(
    RecordType type,
    byte[] idBytes,
    int events,
    long firstSeqNr,
    long lastSeqNr,
    long previousSeqNr,
    long deletedTo,
    int bodyBytes,
    int bodyCrc,
    int durableBefore) {

  public static final int FIXED_BYTES = 56;
  public static final int MAX_ID_BYTES = 4096;
  static final int ALIGNMENT = 8;
  private static final byte[] NO_ID = new byte[0];

  /** Header of a record without a persistence id. */
  public static RecordHeader control(RecordType type, byte[] body, int durableBefore) {
    int crc = Hashes.crc32c(body);
    return new RecordHeader(type, NO_ID, 0, 0, 0, 0, 0, body.length, crc, durableBefore);
  }

  public String id() {
    return new String(idBytes, StandardCharsets.UTF_8);
  }

  int headerBytes() {
    return FIXED_BYTES + idBytes.length;
  }

  /** Size with header, body and padding: the distance to the next record. */
  public int totalBytes() {
    return align(headerBytes() + bodyBytes);
  }

  public static int align(int bytes) {
    return (bytes + ALIGNMENT - 1) & -ALIGNMENT;
  }
}
