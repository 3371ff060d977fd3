package aitta.core.strong.row;

/**
 * Thrown when a request's row changes exceed the capacity of the current Raft log entry. The
 * request is rolled back and can be retried in an empty entry. If the entry was already empty, the
 * request is too large to ever succeed.
 */
public final class EntryFullException extends RuntimeException {

  EntryFullException() {
    super(
        "the request changes more than "
            + (Transaction.MAX_BYTES >> 20)
            + " MiB or a million items at once; split it into smaller steps");
  }
}
