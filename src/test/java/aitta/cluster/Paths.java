package aitta.cluster;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Builds request paths. It has its own key encoder, so that the tests do not depend on the encoder
 * that they test.
 */
public final class Paths {
  private static final String BARE =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  private static final AtomicInteger COUNTER = new AtomicInteger();

  private Paths() {}

  public static String key(String bucket, String key) {
    return key(bucket, key.getBytes(StandardCharsets.UTF_8));
  }

  public static String key(String bucket, byte[] key) {
    return "/v1/buckets/" + bucket + "/keys/" + encode(key);
  }

  public static String bucket(String bucket) {
    return "/v1/buckets/" + bucket;
  }

  /**
   * Percent-encodes all bytes except unreserved characters. A key that consists only of dots is
   * encoded too, so that it is not treated as a dot segment.
   */
  public static String encode(byte[] key) {
    boolean onlyDots = true;
    for (byte b : key) {
      onlyDots &= b == '.';
    }
    StringBuilder text = new StringBuilder(key.length);
    for (byte b : key) {
      if (!onlyDots && BARE.indexOf(b & 0xff) >= 0) {
        text.append((char) b);
      } else {
        text.append(String.format("%%%02X", b & 0xff));
      }
    }
    return text.toString();
  }

  /**
   * Returns a name that no other test has used, because tests that share a cluster must not share
   * keys.
   */
  public static String fresh(String stem) {
    return stem + "-" + COUNTER.incrementAndGet();
  }
}
