package aitta.server.persistence.state.table;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Records how far a table has applied its events: the rows are the result of all events up to
 * {@code seqNr}.
 *
 * @param seqNr the sequence number of the last applied event, or 0 if there is none
 * @param note opaque state of the table's actor, such as counters; at most {@link #MAX_NOTE_BYTES}
 *     bytes. The array is shared, not copied.
 */
public record TableMark(long seqNr, byte[] note) {
  /**
   * The maximum size of {@link #note}, the actor state that is stored with a table. Keep that state
   * far smaller, because it is rewritten with every batch and kept in memory for every table.
   */
  public static final int MAX_NOTE_BYTES = 64 << 10;

  /** The version of the table format, which is the first byte that {@link #encode} writes. */
  private static final byte FORMAT = 1;

  private static final int HEAD_BYTES = 9;

  /** The value for a table that has not applied any event, or has lost its head. */
  public static final TableMark NONE = new TableMark(0, new byte[0]);

  /**
   * The row that tells which tombstones a range's table has collected, even if its mark is lost.
   */
  public static final byte[] COLLECTION_ROW = {0, 'r'};

  public TableMark {
    if (seqNr < 0) {
      throw new IllegalArgumentException("a sequence number must not be negative: " + seqNr);
    }
    if (note.length > MAX_NOTE_BYTES) {
      throw new IllegalArgumentException(
          "the actor state stored with a table must have at most "
              + MAX_NOTE_BYTES
              + " bytes, not "
              + note.length);
    }
  }

  /**
   * Returns whether a row belongs to its table's head, together with the mark and the {@link
   * Holes}. Such a row's name is a zero byte and a lowercase letter, and its value should be small.
   */
  public static boolean isHeadRow(byte[] row) {
    return row.length == 2 && row[0] == 0 && row[1] >= 'a' && row[1] <= 'z';
  }

  /**
   * Encodes the format version (1 byte), the sequence number (8 bytes) and the note. RocksDB adds
   * checksums.
   */
  public byte[] encode() {
    return ByteBuffer.allocate(HEAD_BYTES + note.length)
        .put(FORMAT)
        .putLong(seqNr)
        .put(note)
        .array();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException if the format is unknown
   */
  public static TableMark decode(byte[] stored) {
    if (stored.length < HEAD_BYTES || stored[0] != FORMAT) {
      throw new IllegalArgumentException(
          "this version reads table format "
              + FORMAT
              + ", but "
              + (stored.length == 0 ? "nothing" : "format " + stored[0])
              + " is stored");
    }
    return new TableMark(
        ByteBuffer.wrap(stored).getLong(1), Arrays.copyOfRange(stored, HEAD_BYTES, stored.length));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TableMark that && seqNr == that.seqNr && Arrays.equals(note, that.note);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(seqNr) + Arrays.hashCode(note);
  }

  @Override
  public String toString() {
    return "TableMark[seqNr=" + seqNr + ", note of " + note.length + " bytes]";
  }
}
