package aitta.core.strong.row;

/**
 * Stops a request for good, because it has exceeded its budget or was interrupted. The request is
 * rolled back, and its client gets the message. This class extends {@link Error}, so that neither a
 * script nor a transaction can catch it.
 */
public final class RefusedError extends Error {
  private static final long serialVersionUID = 1;

  RefusedError(String why) {
    super(why, null, false, false);
  }
}
