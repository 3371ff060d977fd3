package aitta.client.error;

import aitta.api.Problem;

/**
 * Thrown if the condition of a write does not hold. Nothing was done, unless {@link
 * #mayHaveTakenEffect}: a write that was repeated may have met its own first attempt.
 */
public final class PreconditionFailedException extends RefusedException {
  private static final long serialVersionUID = 1L;
  private final String etag;
  private final String context;

  public PreconditionFailedException(Problem problem, String etag, String context) {
    this(problem, etag, context, false);
  }

  public PreconditionFailedException(
      Problem problem, String etag, String context, boolean mayHaveTakenEffect) {
    super(problem, mayHaveTakenEffect);
    this.etag = etag;
    this.context = context;
  }

  /** ETag of the present version, or of all siblings together; null if there is none. */
  public String etag() {
    return etag;
  }

  /** Context of the present versions; null if the cluster gave none. */
  public String context() {
    return context;
  }
}
