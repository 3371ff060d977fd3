package aitta.server.support.security;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * A secret that the nodes of a cluster share: 256 random bits or more, as text. Files have one a
 * line; blank lines and lines that begin with {@code #} are ignored.
 */
public final class PeerSecret {
  private static final int BYTES = 32;
  private static final int MAX_SECRETS = 16;
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/_-]{43,512}={0,2}");
  private static final Pattern HEX_TOO_SHORT = Pattern.compile("[0-9A-Fa-f]{0,63}");

  /** Fewest different characters: random bits always have more, "changeme" repeated has not. */
  private static final int VARIETY = 10;

  private final String text;

  private PeerSecret(String text) {
    this.text = text;
  }

  /**
   * Makes a new secret.
   *
   * @param random must be cryptographically secure
   */
  public static String fresh(RandomGenerator random) {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /**
   * Reads a file of secrets.
   *
   * @return distinct secrets in their order; at least one, the first being the one in use
   * @throws BadCredentialsException if there is none, or a line can't be one; never quotes it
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
                + " is not a secret of 256 random bits; `aitta secret --file FILE` makes one");
      }
      found.add(content);
    }
    if (found.isEmpty()) {
      throw new BadCredentialsException("it has no secret; `aitta secret --file FILE` makes one");
    }
    if (found.size() > MAX_SECRETS) {
      throw new BadCredentialsException("it has more than " + MAX_SECRETS + " secrets");
    }
    List<PeerSecret> secrets = new ArrayList<>();
    found.forEach(text -> secrets.add(new PeerSecret(text)));
    return secrets;
  }

  private static boolean isStrong(String text) {
    return BASE64.matcher(text).matches()
        && !HEX_TOO_SHORT.matcher(text).matches()
        && text.chars().distinct().count() >= VARIETY;
  }

  /** The secret as keys are derived from it. */
  byte[] bytes() {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
