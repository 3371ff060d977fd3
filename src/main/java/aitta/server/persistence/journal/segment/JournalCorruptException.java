package aitta.server.persistence.journal.segment;

/**
 * Thrown when acknowledged events of a persistence id are missing or cannot be read. An incomplete
 * history would look complete, so the id does not recover. Other ids are unaffected. The id works
 * again once its events are discarded.
 */
public final class JournalCorruptException extends JournalException {
  /**
   * @param last number of the last event that was read
   * @param next number of the last one that is missing
   */
  public JournalCorruptException(String persistenceId, long last, long next) {
    super(
        String.format(
            "events %s to %s of %s are missing or damaged; restore the id from its other replicas,"
                + " then discard it here",
            last + 1, next, persistenceId));
  }
}
