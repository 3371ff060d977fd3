package aitta.core.strong.row;

/**
 * One entry of the log cannot hold all these changes. What was undone by it can be tried again in
 * an entry of its own; if it was alone in this one, it is too large for ever.
 */
public final class EntryFullException extends RuntimeException {

  EntryFullException() {
    super(
        "more than "
            + (Transaction.MAX_BYTES >> 20)
            + " MiB or a million changes at once; do it in smaller steps");
  }
}
