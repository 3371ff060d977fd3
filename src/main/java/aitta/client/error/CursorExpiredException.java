package aitta.client.error;

import aitta.api.Problem;

/**
 * Thrown if a feed cannot continue from its cursor, because the cursor is too old or the data was
 * rolled back. Start over with all keys, and drop those that the feed does not return.
 */
public final class CursorExpiredException extends RefusedException {
  private static final long serialVersionUID = 1L;

  public CursorExpiredException(Problem problem) {
    super(problem, false);
  }
}
