package aitta.server.persistence.journal.segment;

import org.jspecify.annotations.Nullable;

/** The type of a journal record. The codes are stored on disk, so never reuse or renumber them. */
public enum RecordType {
  /** The events of one atomic write of one persistence id. */
  EVENTS(1),
  /** Deletes the events of one persistence id up to a sequence number. */
  DELETED(2),
  /**
   * Lists the older segments in use and their end offsets. It is the first record of each segment.
   */
  SEGMENTS(3),
  /**
   * Lists, for each of several persistence ids, the highest sequence number and the sequence number
   * up to which events are deleted. Each segment starts with enough of these records to cover all
   * ids.
   */
  MARKS(4),
  /**
   * Lists older segments that are no longer needed, so that recovery does not report their files as
   * missing.
   */
  DROPPED(5);

  private static final RecordType[] BY_CODE = new RecordType[6];

  static {
    for (RecordType type : values()) {
      BY_CODE[type.code] = type;
    }
  }

  private final byte code;

  RecordType(int code) {
    this.code = (byte) code;
  }

  byte code() {
    return code;
  }

  static @Nullable RecordType of(byte code) {
    return code > 0 && code < BY_CODE.length ? BY_CODE[code] : null;
  }
}
