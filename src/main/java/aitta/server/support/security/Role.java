package aitta.server.support.security;

import java.util.Locale;

/** Roles on buckets; each includes the one before it. */
public enum Role {
  /** Read objects and properties, list keys. */
  READER,
  /** Also write, touch and delete objects. */
  WRITER,
  /**
   * Also change properties of buckets; with a grant on all buckets, also administer the cluster.
   */
  ADMIN;

  boolean reaches(Role needed) {
    return compareTo(needed) >= 0;
  }

  /** Name of the role in a tokens file. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
