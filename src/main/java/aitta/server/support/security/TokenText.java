package aitta.server.support.security;

import aitta.core.codec.Hashes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Generates and parses tokens. A token has the form {@code <id>.<secret>}, where the secret encodes
 * 256 random bits in 43 characters.
 */
public final class TokenText {
  private static final int SECRET_BYTES = 32;
  private static final int LONGEST = 256;
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  private TokenText() {}

  public static boolean isId(String text) {
    return ID.matcher(text).matches();
  }

  /**
   * Generates a new token.
   *
   * @param random a cryptographically secure generator
   */
  public static String fresh(String id, RandomGenerator random) {
    if (!isId(id)) {
      throw new IllegalArgumentException(
          "token id '" + id + "' must be 1 to 64 characters of A-Z a-z 0-9 _ -");
    }
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return id + '.' + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
  }

  /** Returns the SHA-256 hash of a token. Tokens files store only this hash. */
  public static byte[] hash(String token) {
    return Hashes.sha256(token.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the id that precedes the dot in a token, or null if the token is malformed. */
  static @Nullable String idOf(String token) {
    int dot = token.indexOf('.');
    return dot < 1 || token.length() > LONGEST ? null : token.substring(0, dot);
  }
}
