package aitta.server.support.security;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * A secret that the nodes of a cluster share: at least 256 random bits, encoded as text. A secret
 * file has one secret per line. Blank lines and lines that start with {@code #} are ignored.
 */
public final class PeerSecret {
  private static final int BYTES = 32;
  private static final int MAX_SECRETS = 16;
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/_-]{43,512}={0,2}");
  private static final Pattern HEX_TOO_SHORT = Pattern.compile("[0-9A-Fa-f]{0,63}");

  /**
   * The minimum number of distinct characters in a secret. A random secret has more, while a
   * repeated word such as "changeme" has fewer.
   */
  private static final int MIN_DISTINCT_CHARACTERS = 10;

  private final String text;

  private PeerSecret(String text) {
    this.text = text;
  }

  /**
   * Generates a new secret.
   *
   * @param random a cryptographically secure generator
   */
  public static String fresh(RandomGenerator random) {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /**
   * Parses the contents of a secret file.
   *
   * @return the distinct secrets in file order; there is at least one, and the node authenticates
   *     itself with the first
   * @throws BadCredentialsException if the file has no secret or an invalid line; the message never
   *     quotes the line
   */
  public static List<PeerSecret> parse(String file) throws BadCredentialsException {
    Set<String> found = new LinkedHashSet<>();
    int number = 0;
    for (String line : file.split("\n", -1)) {
      number++;
      String content = line.strip();
      if (content.isEmpty() || content.startsWith("#")) {
        continue;
      }
      if (!isStrong(content)) {
        throw new BadCredentialsException(
            "line "
                + number
                + " is not a secret of 256 random bits; create one with `aitta secret --file FILE`");
      }
      found.add(content);
    }
    if (found.isEmpty()) {
      throw new BadCredentialsException(
          "the file contains no secret; create one with `aitta secret --file FILE`");
    }
    if (found.size() > MAX_SECRETS) {
      throw new BadCredentialsException(
          "the file contains more than " + MAX_SECRETS + " secrets; remove unused ones");
    }
    return found.stream().map(PeerSecret::new).toList();
  }

  private static boolean isStrong(String text) {
    return BASE64.matcher(text).matches()
        && !HEX_TOO_SHORT.matcher(text).matches()
        && text.chars().distinct().count() >= MIN_DISTINCT_CHARACTERS;
  }

  /** Returns the secret as input for key derivation. */
  byte[] bytes() {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
