package aitta.client.error;

import aitta.api.Problem;

/**
 * Thrown if an operation that needs a strong bucket was sent to an eventual bucket. Such operations
 * are field accesses, increments, time-to-live renewals and conditional writes. Nothing was
 * changed. Create the bucket with {@link aitta.client.Buckets#createStrong} before writing its
 * first key.
 */
public final class StrongBucketRequiredException extends RefusedException {
  private static final long serialVersionUID = 1L;

  public StrongBucketRequiredException(Problem problem) {
    super(problem, false);
  }
}
