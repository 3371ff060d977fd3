package aitta.server.persistence.journal.segment;

import aitta.core.codec.Hashes;
import java.nio.charset.StandardCharsets;

/**
 * The header that precedes the body of each journal record.
 *
 * @param idBytes the persistence id in UTF-8, or empty for control records; must not be modified
 * @param events number of events in the body
 * @param firstSeqNr first sequence number in the body
 * @param lastSeqNr last sequence number in the body; for a deletion, the id's highest sequence
 *     number
 * @param previousSeqNr the id's last sequence number before this record, or 0; lets a replay detect
 *     a lost record
 * @param deletedTo sequence number up to which the id's events are deleted; repeated in every
 *     record so that a lost deletion record is harmless
 * @param bodyCrc CRC32C of the body
 * @param durableBefore offset up to which this segment was fsynced when the record was written;
 *     unreadable bytes before it are corruption rather than a torn write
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

  /** Creates the header of a control record, which belongs to no persistence id. */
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

  /**
   * Returns the size of header, body and padding together, which is the distance to the next
   * record.
   */
  public int totalBytes() {
    return align(headerBytes() + bodyBytes);
  }

  public static int align(int bytes) {
    return (bytes + ALIGNMENT - 1) & -ALIGNMENT;
  }
}
