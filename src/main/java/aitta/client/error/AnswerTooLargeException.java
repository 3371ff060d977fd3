package aitta.client.error;

import aitta.client.ClientBuilder;

/**
 * Thrown if a response is larger than the client accepts. Request less data (a smaller page, fewer
 * operations, one sibling), or raise {@link ClientBuilder#maxAnswerBytes}.
 */
public final class AnswerTooLargeException extends AittaException {
  private static final long serialVersionUID = 1L;
  private final int limit;

  public AnswerTooLargeException(String what, boolean maybeDone, int limit) {
    super(
        String.format(
            "the response to %s exceeds this client's limit of %s bytes; request less data or"
                + " raise maxAnswerBytes",
            what, limit),
        maybeDone,
        null);
    this.limit = limit;
  }

  /** Returns the maximum response size that the client accepts, in bytes. */
  public int limit() {
    return limit;
  }
}
