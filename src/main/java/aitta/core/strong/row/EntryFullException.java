package aitta.core.strong.row;

/**
 * Thrown when the changes exceed the capacity of one Raft log entry. The rolled-back request can be
 * retried in an entry of its own. If it already had the entry to itself, it is too large to ever
 * succeed.
 */
public final class EntryFullException extends RuntimeException {

  EntryFullException() {
    super(
        "the request changes more than "
            + (Transaction.MAX_BYTES >> 20)
            + " MiB or a million items at once; split it into smaller steps");
  }
}
