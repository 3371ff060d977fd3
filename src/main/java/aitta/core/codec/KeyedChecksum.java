package aitta.core.codec;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes message authentication codes with a shared secret: HMAC-SHA256, truncated to 96 bits.
 * This class is thread-safe.
 */
public final class KeyedChecksum {
  public static final int BYTES = 12;

  private static final int MIN_SECRET_BYTES = 16;

  private final Mac prototype;

  /**
   * Creates a checksum generator.
   *
   * @param secret the HMAC key, at least 16 bytes
   */
  public KeyedChecksum(byte[] secret) {
    if (secret.length < MIN_SECRET_BYTES) {
      throw new IllegalArgumentException(
          "the secret must have at least 16 bytes, but has " + secret.length);
    }
    try {
      prototype = Mac.getInstance("HmacSHA256");
      prototype.init(new SecretKeySpec(secret, "HmacSHA256"));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "this Java runtime lacks the required algorithm HmacSHA256", e);
    }
  }

  /**
   * Starts a new checksum. The caller should first add the scope of the content, such as its bucket
   * and key, so that the checksum is invalid in any other scope.
   */
  public Mac begin() {
    try {
      return (Mac) prototype.clone(); // A Mac is stateful, so each caller gets its own copy.
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException(
          "this Java runtime's HmacSHA256 implementation cannot be cloned", e);
    }
  }

  /**
   * Adds {@code content} to a checksum started with {@link #begin} and returns the truncated
   * result.
   */
  public static byte[] end(Mac begun, byte[] content) {
    return Arrays.copyOf(begun.doFinal(content), BYTES);
  }

  /** Compares two checksums in constant time, to prevent timing attacks. */
  public static boolean areEqual(byte[] one, byte[] other) {
    return MessageDigest.isEqual(one, other);
  }
}
