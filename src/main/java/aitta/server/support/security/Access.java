package aitta.server.support.security;

import org.jspecify.annotations.Nullable;

/** The result of authorizing a request. */
public enum Access {
  ALLOWED,
  /** The request has no valid token (HTTP 401). */
  UNAUTHENTICATED,
  /** The token's grants do not permit the request (HTTP 403). */
  FORBIDDEN;

  /**
   * Decides whether a client has the access that a request requires.
   *
   * @param bucket the decoded bucket name from the request path, or null if the path has none
   */
  public static Access decide(
      @Nullable Principal principal, RequiredAccess need, @Nullable String bucket) {
    if (need == RequiredAccess.Plain.OPEN) {
      return ALLOWED;
    }
    if (principal == null) {
      return UNAUTHENTICATED;
    }
    if (need == RequiredAccess.Plain.ANY_TOKEN) {
      return ALLOWED;
    }
    if (need instanceof RequiredAccess.OnBucket onBucket) {
      return bucket != null && principal.may(onBucket.role(), bucket) ? ALLOWED : FORBIDDEN;
    }
    Role role = ((RequiredAccess.Everywhere) need).role();
    return principal.mayEverywhere(role) ? ALLOWED : FORBIDDEN;
  }
}
