package aitta.core.raft;

/**
 * One transition of a {@link RaftModel}, such as a message delivery, a timeout or a fault.
 *
 * @param node index of the affected node
 * @param other index of a second node or of a message, depending on the kind
 */
record Step(Kind kind, int node, int other) {
  enum Kind {
    DELIVER,
    DUPLICATE,
    DROP,
    /** The pending write completes. Without one, the node loads further committed entries. */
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
    /** The node restarts from an earlier copy of its disk. */
    RESTORE_DISK,
    FIND_GONE,
    FIND_BACK,
    FIND_SILENT,
    HAND_OVER,
    CUT,
    HEAL,
    /** A new owner replaces an existing owner, which starts a new epoch. */
    REPLACE,
    /** A node learns the configuration of the newest epoch. */
    LEARN,
    /** An operator accepts the loss of data on a node that waits for that. */
    ACCEPT_LOSS;

    boolean isOfPacket() {
      return this == DELIVER || this == DUPLICATE || this == DROP;
    }
  }

  @Override
  public String toString() {
    return kind + " " + (char) ('A' + node) + " " + other;
  }
}
