package aitta.server.support.security;

/** Decision on whether a request is allowed. */
public enum Access {
  ALLOWED,
  /** The request has no valid token: 401. */
  UNAUTHENTICATED,
  /** The token's grants don't cover the request: 403. */
  FORBIDDEN;

  /**
   * Decides on a request.
   *
   * @param principal null where no valid token came with the request
   * @param bucket that the path names, decoded; null where it names none
   */
  public static Access decide(Principal principal, RequiredAccess need, String bucket) {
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
