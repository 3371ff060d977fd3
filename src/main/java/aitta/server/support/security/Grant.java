package aitta.server.support.security;

/**
 * A role on all buckets with a prefix.
 *
 * @param prefix empty for all buckets, including future ones
 */
public record Grant(Role role, String prefix) {
  boolean covers(Role needed, String bucket) {
    return role.reaches(needed) && bucket.startsWith(prefix);
  }

  boolean isEverywhere() {
    return prefix.isEmpty();
  }
}
