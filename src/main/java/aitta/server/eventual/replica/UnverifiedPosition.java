package aitta.server.eventual.replica;

/**
 * Event number at which a replica restarted, until the other owners confirm that they never saw a
 * higher one.
 *
 * <p>An unverified replica takes writes and numbers them on. Say B saw A at event 90, but A
 * restarts with 80, writes up to 95, and restarts again. A must still present 80, or B would
 * confirm it. So each event written meanwhile stores the 80.
 */
final class UnverifiedPosition {
  /** Stored by events of a replica that was not unverified. */
  static final long NONE = 0;

  private final long seqNr;
  private boolean awaitsVerdict = true;
  private boolean isInLastEvent; // which is on disk or being written

  /**
   * @param inEvent position that the last event stored; {@link #NONE} if the replica was verified
   *     then
   * @param last number of the last event
   */
  UnverifiedPosition(long inEvent, long last) {
    isInLastEvent = inEvent != NONE;
    seqNr = isInLastEvent ? inEvent : last;
  }

  /** Returns the event number that others are to confirm. */
  long seqNr() {
    return seqNr;
  }

  boolean awaitsVerdict() {
    return awaitsVerdict;
  }

  /**
   * Ends the verification: the replica is confirmed, or has a new incarnation. The next event says
   * so.
   */
  void close() {
    awaitsVerdict = false;
  }

  /** Returns what the next event has to store. */
  long toWrite() {
    isInLastEvent |= awaitsVerdict;
    return awaitsVerdict ? seqNr : NONE;
  }

  /** Reports that the event with this position is on disk. */
  void written(long inEvent) {
    isInLastEvent = inEvent != NONE;
  }

  /** Whether a restart would present this position again. */
  boolean isInLastEvent() {
    return isInLastEvent;
  }
}
