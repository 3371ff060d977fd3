package aitta.server.support.security;

/**
 * Grants a role on all buckets whose names start with a prefix.
 *
 * @param prefix the prefix; an empty one matches all buckets, including future ones
 */
public record Grant(Role role, String prefix) {
  boolean covers(Role needed, String bucket) {
    return role.includes(needed) && bucket.startsWith(prefix);
  }
}
