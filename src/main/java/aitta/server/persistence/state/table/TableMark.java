package aitta.server.persistence.state.table;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Position of a table in its event history: the rows are the result of all events up to {@code
 * seqNr}.
 *
 * @param seqNr sequence number of the last event applied, 0 before the first
 * @param note data of the writer, such as counters, opaque here; at most {@link #MAX_NOTE_BYTES}
 *     bytes. Shared, not copied.
 */
public record TableMark(long seqNr, byte[] note) {
  /**
   * Largest note. Keep notes far smaller: every batch writes the note again, and every table holds
   * it in memory.
   */
  public static final int MAX_NOTE_BYTES = 64 << 10;

  /** Version of a table's format; the first byte of a stored mark. */
  private static final byte FORMAT = 1;

  private static final int HEAD_BYTES = 9;

  /** Mark of a table before its first event. */
  public static final TableMark NONE = new TableMark(0, new byte[0]);

  public TableMark {
    if (seqNr < 0) {
      throw new IllegalArgumentException("no event has the number " + seqNr);
    }
    if (note.length > MAX_NOTE_BYTES) {
      throw new IllegalArgumentException(
          "a note has at most " + MAX_NOTE_BYTES + " bytes, not " + note.length);
    }
  }

  /** Format (1 byte), sequence number (8), note. RocksDB adds checksums. */
  public byte[] encode() {
    return ByteBuffer.allocate(HEAD_BYTES + note.length)
        .put(FORMAT)
        .putLong(seqNr)
        .put(note)
        .array();
  }

  /**
   * @throws IllegalArgumentException if the format is unknown
   */
  public static TableMark decode(byte[] stored) {
    if (stored.length < HEAD_BYTES || stored[0] != FORMAT) {
      throw new IllegalArgumentException(
          "this version reads format "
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
