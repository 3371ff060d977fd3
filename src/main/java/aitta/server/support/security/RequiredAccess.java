package aitta.server.support.security;

import org.jspecify.annotations.Nullable;

/** The permission that a request requires. */
public sealed interface RequiredAccess {
  /** Requirements that do not involve a role. */
  enum Plain implements RequiredAccess {
    /** No token is needed. */
    OPEN,
    /**
     * Any valid token is enough. Either the request concerns no bucket, or the handler later
     * authorizes each batch operation or response entry separately.
     */
    ANY_TOKEN
  }

  /** Requires a role on the bucket in the request path. */
  record OnBucket(Role role) implements RequiredAccess {}

  /** Requires a role on all buckets. */
  record Everywhere(Role role) implements RequiredAccess {}

  /**
   * Returns whether an authenticated client has this permission.
   *
   * @param bucket the decoded bucket name from the request path, or null if the path has none
   */
  default boolean isHeldBy(Principal principal, @Nullable String bucket) {
    if (this instanceof OnBucket onBucket) {
      return bucket != null && principal.may(onBucket.role(), bucket);
    }
    return this instanceof Plain || principal.mayEverywhere(((Everywhere) this).role());
  }

  /**
   * Returns whether the request needs the admin role, and therefore must be recorded in the audit
   * log.
   */
  default boolean isAdministration() {
    return this instanceof OnBucket bucket && bucket.role() == Role.ADMIN
        || this instanceof Everywhere everywhere && everywhere.role() == Role.ADMIN;
  }
}
