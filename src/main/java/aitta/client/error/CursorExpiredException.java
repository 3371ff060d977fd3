package aitta.client.error;

import aitta.api.Problem;

/**
 * Thrown if a change feed cannot resume from its cursor, because the cursor is too old or the data
 * was rolled back. To recover, restart the feed from the beginning, and treat any key that the new
 * feed does not return as deleted.
 */
public final class CursorExpiredException extends RefusedException {
  private static final long serialVersionUID = 1L;

  public CursorExpiredException(Problem problem) {
    super(problem, false);
  }
}
