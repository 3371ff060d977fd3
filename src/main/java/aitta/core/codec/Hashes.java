package aitta.core.codec;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/** Checksums and digests of the JDK, in one call each. */
public final class Hashes {
  private Hashes() {}

  public static int crc32c(byte[] bytes) {
    return crc32c(bytes, bytes.length);
  }

  /** CRC-32C of the first bytes. */
  public static int crc32c(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  public static byte[] sha256(byte[] bytes) {
    return digest("SHA-256").digest(bytes);
  }

  /**
   * @param algorithm one that every Java runtime has
   */
  public static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has " + algorithm, e);
    }
  }
}
