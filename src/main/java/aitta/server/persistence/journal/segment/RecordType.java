package aitta.server.persistence.journal.segment;

/** Kind of a record. The codes are on disk: never reuse or renumber them. */
public enum RecordType {
  /** The events of one atomic write of one persistence id. */
  EVENTS(1),
  /** Deletion of one id's events up to a sequence number. */
  DELETED(2),
  /** Older segments in use, and where each ends. First record of each segment. */
  SEGMENTS(3),
  /** Highest sequence number and marks of some ids. At the head of each segment. */
  MARKS(4),
  /** Older segments no longer needed; their files may be gone. */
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

  /** Type with this code, or null if there is none. */
  static RecordType of(byte code) {
    return code > 0 && code < BY_CODE.length ? BY_CODE[code] : null;
  }
}
