package aitta.core.raft;

/**
 * One thing that happens in a {@link World}.
 *
 * @param node to whom
 * @param other another node, or the number of a message
 */
record Step(Kind kind, int node, int other) {
  enum Kind {
    HEAR,
    HEAR_TWICE,
    MISS,
    WRITE,
    WAKE,
    PROPOSE,
    PROPOSE_LATE,
    READ,
    COPY,
    CRASH,
    CRASH_AFTER_WRITE,
    START,
    LOSE_DISK,
    COPY_DISK,
    /** Starts with the copy of its disk. */
    GO_BACK,
    FIND_GONE,
    FIND_BACK,
    FIND_SILENT,
    HAND_OVER,
    CUT,
    MEND,
    /** A new owner takes the place of another one. */
    REPLACE,
    /** An owner hears of the newest epoch. */
    LEARN;

    boolean isOfPacket() {
      return this == HEAR || this == HEAR_TWICE || this == MISS;
    }
  }

  @Override
  public String toString() {
    return kind + " " + (char) ('A' + node) + " " + other;
  }
}
