package aitta.server.support.security;

import java.util.ArrayList;
import java.util.List;

/**
 * An authenticated client with its grants.
 *
 * @param id of its token; not secret, shown in the audit log
 */
public record Principal(String id, List<Grant> grants) {
  /** Everybody, while access control is off. */
  public static final Principal ANYONE =
      new Principal("anyone", List.of(new Grant(Role.ADMIN, "")));

  public Principal {
    grants = List.copyOf(grants);
  }

  public boolean may(Role needed, String bucket) {
    for (Grant grant : grants) {
      if (grant.covers(needed, bucket)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a grant gives the role on all buckets, including future ones. */
  public boolean mayEverywhere(Role needed) {
    for (Grant grant : grants) {
      if (grant.isEverywhere() && grant.role().reaches(needed)) {
        return true;
      }
    }
    return false;
  }

  /** Prefixes of the readable buckets, sorted; none begins with another. */
  public List<String> readable() {
    List<String> prefixes = new ArrayList<>();
    grants.stream()
        .map(Grant::prefix)
        .sorted()
        .forEach(
            prefix -> {
              // In sorted order, a prefix comes before the texts that begin with it.
              if (prefixes.isEmpty() || !prefix.startsWith(prefixes.get(prefixes.size() - 1))) {
                prefixes.add(prefix);
              }
            });
    return prefixes;
  }
}
