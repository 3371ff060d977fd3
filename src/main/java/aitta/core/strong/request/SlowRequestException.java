package aitta.core.strong.request;

/**
 * Aborts a request that has occupied the Raft leader's thread for too long, or whose result is no
 * longer needed. The request has no effect.
 */
public final class SlowRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SlowRequestException() {
    super(null, null, false, false);
  }
}
