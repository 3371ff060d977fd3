package aitta.core.strong.request;

/**
 * Ends a request that may not hold up the thread of its log any longer, or whose outcome nobody
 * wants any more. Nothing was done.
 */
public final class TakesLongException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public TakesLongException() {
    super(null, null, false, false);
  }
}
