package aitta.server.support.security;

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
   * Returns whether the request needs the admin role, and therefore must be recorded in the audit
   * log.
   */
  default boolean isAdministration() {
    return this instanceof OnBucket bucket && bucket.role() == Role.ADMIN
        || this instanceof Everywhere everywhere && everywhere.role() == Role.ADMIN;
  }
}
