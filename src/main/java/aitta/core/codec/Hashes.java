package aitta.core.codec;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/** Convenience methods for the JDK's checksums and message digests. */
public final class Hashes {
  private Hashes() {}

  public static int crc32c(byte[] bytes) {
    return crc32c(bytes, bytes.length);
  }

  /** Returns the CRC-32C of the first {@code length} bytes. */
  public static int crc32c(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  public static byte[] sha256(byte[] bytes) {
    return digest("SHA-256").digest(bytes);
  }

  /**
   * Creates a message digest without a checked exception.
   *
   * @param algorithm an algorithm that every Java runtime must provide, such as SHA-256
   */
  public static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(
          "this Java runtime lacks the required algorithm " + algorithm, e);
    }
  }
}
