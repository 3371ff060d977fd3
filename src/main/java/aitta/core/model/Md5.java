package aitta.core.model;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Creates MD5 digests, for hashing that must be fast but need not be cryptographically secure. */
public final class Md5 {
  private Md5() {}

  /** Creates an empty digest. */
  public static MessageDigest start() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks the required algorithm MD5", e);
    }
  }
}
