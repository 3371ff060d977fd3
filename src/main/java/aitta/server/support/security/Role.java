package aitta.server.support.security;

import java.util.Locale;

/**
 * The roles that a token can have on buckets. Each role includes the permissions of the roles
 * declared before it.
 */
public enum Role {
  /** May read objects and bucket properties, and list keys. */
  READER,
  /** May also write and delete objects, and change their expiry time. */
  WRITER,
  /** May also change bucket properties. An admin of all buckets may also administer the cluster. */
  ADMIN;

  boolean includes(Role needed) {
    return compareTo(needed) >= 0;
  }

  /** Returns the name of this role as it appears in a tokens file. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
