package aitta.server.support.security;

/** Access that a request requires. */
public sealed interface RequiredAccess {
  /** Requirements without a role. */
  enum Plain implements RequiredAccess {
    /** No token is needed. */
    OPEN,
    /**
     * Any valid token; the parts of the answer or batch are judged one by one, or concern no
     * bucket.
     */
    ANY_TOKEN
  }

  /** A role on the bucket that the path names. */
  record OnBucket(Role role) implements RequiredAccess {}

  /** A role on all buckets. */
  record Everywhere(Role role) implements RequiredAccess {}

  /** Whether the request administers the cluster, and so belongs into the audit log. */
  default boolean isAdministration() {
    return this instanceof OnBucket bucket && bucket.role() == Role.ADMIN
        || this instanceof Everywhere everywhere && everywhere.role() == Role.ADMIN;
  }
}
