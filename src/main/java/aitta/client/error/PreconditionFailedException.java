package aitta.client.error;

import aitta.api.Problem;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the condition of a conditional write does not hold. The write was not applied, unless
 * {@link #mayHaveTakenEffect} returns true: a retried write can fail its condition because its own
 * first attempt succeeded.
 */
public final class PreconditionFailedException extends RefusedException {
  private static final long serialVersionUID = 1L;
  private final @Nullable String etag;
  private final @Nullable String context;

  public PreconditionFailedException(
      Problem problem, @Nullable String etag, @Nullable String context) {
    this(problem, etag, context, false);
  }

  public PreconditionFailedException(
      Problem problem,
      @Nullable String etag,
      @Nullable String context,
      boolean mayHaveTakenEffect) {
    super(problem, mayHaveTakenEffect);
    this.etag = etag;
    this.context = context;
  }

  /**
   * Returns the ETag of the current version or set of siblings, or null if the key has no live
   * version.
   */
  public @Nullable String etag() {
    return etag;
  }

  /** Returns the causal context of the current versions, or null if the response had none. */
  public @Nullable String context() {
    return context;
  }
}
