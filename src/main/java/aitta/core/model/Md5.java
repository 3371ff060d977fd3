package aitta.core.model;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Creates MD5 digests, for hashing that must be fast but need not be cryptographically secure. */
public final class Md5 {
  private static final ThreadLocal<MessageDigest> REUSED = ThreadLocal.withInitial(Md5::start);

  private Md5() {}

  /** Returns the hash of the concatenated parts. It reuses one digest per thread. */
  public static byte[] of(byte[]... parts) {
    MessageDigest digest = REUSED.get();
    digest.reset();
    for (byte[] part : parts) {
      digest.update(part);
    }
    return digest.digest();
  }

  /** Creates an empty digest. */
  public static MessageDigest start() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks the required algorithm MD5", e);
    }
  }
}
