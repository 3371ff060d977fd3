package aitta.server.persistence.journal.segment;

/**
 * Thrown when acknowledged events of a persistence id are missing or unreadable. The id cannot
 * recover, because an incomplete history would look complete. Other ids are unaffected. The id is
 * usable again after its events have been discarded.
 */
public final class JournalCorruptException extends JournalException {
  private final long lastMissing;

  /**
   * Creates the exception for a gap in the sequence numbers.
   *
   * @param last the sequence number of the last event that was read
   * @param next the sequence number of the last missing event
   */
  public JournalCorruptException(String persistenceId, long last, long next) {
    super(
        String.format(
            "events %s to %s of %s are missing or damaged in the journal; this replica must be"
                + " rebuilt from the other replicas",
            last + 1, next, persistenceId));
    lastMissing = next;
  }

  public long lastMissing() {
    return lastMissing;
  }
}
