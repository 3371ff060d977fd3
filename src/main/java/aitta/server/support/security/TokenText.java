package aitta.server.support.security;

import aitta.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** Form of tokens: {@code <id>.<43 characters>}; the 43 characters encode 256 random bits. */
public final class TokenText {
  private static final int SECRET_BYTES = 32;
  private static final int LONGEST = 256;
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  private TokenText() {}

  public static boolean isId(String text) {
    return ID.matcher(text).matches();
  }

  /**
   * Makes a new token.
   *
   * @param random must be cryptographically secure
   */
  public static String fresh(String id, RandomGenerator random) {
    if (!isId(id)) {
      throw new IllegalArgumentException("'" + id + "' is not 1 to 64 of A-Z a-z 0-9 _ -");
    }
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return id + '.' + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
  }

  /** SHA-256 of a token, as tokens files hold it. */
  public static byte[] hash(String token) {
    return Hashes.sha256(token.getBytes(StandardCharsets.UTF_8));
  }

  /** Id part of a token; null where the text is not of this form. */
  static String idOf(String token) {
    int dot = token.indexOf('.');
    return dot < 1 || token.length() > LONGEST ? null : token.substring(0, dot);
  }
}
