package aitta.server.frontend.redis.protocol;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Commands as people type them, and as files for {@code redis-cli --pipe} may have them: words with
 * spaces between. A word with spaces is in quotes; double ones also know {@code \n}, {@code \x0a}
 * and the like.
 */
public final class TypedLine {
  private static final String SPACES = " \t\r\f\013";
  private static final String ESCAPED = "nrtba";
  private static final String MEANT = "\n\r\t\b\007";

  private TypedLine() {}

  /**
   * Splits a line into its words.
   *
   * @param line one character per byte
   * @return null if a quote does not end, or is not at the end of its word
   */
  public static List<byte[]> words(String line) {
    List<byte[]> words = new ArrayList<>();
    StringBuilder word = null; // null between two of them
    char quote = 0; // 0 outside
    String text = line + ' ';
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean isSpace = SPACES.indexOf(c) >= 0;
      if (quote == 0 && isSpace) {
        if (word != null) {
          words.add(word.toString().getBytes(StandardCharsets.ISO_8859_1));
        }
        word = null;
        continue;
      }
      word = word == null ? new StringBuilder() : word;
      if (quote == 0 && (c == '"' || c == '\'')) {
        quote = c;
      } else if (quote != 0 && c == quote) {
        quote = 0;
        if (SPACES.indexOf(text.charAt(i + 1)) < 0) {
          return null;
        }
      } else if (c == '\\' && quote == '"' && isHex(text, i + 1)) {
        word.append((char) Integer.parseInt(text.substring(i + 2, i + 4), 16));
        i += 3;
      } else if (c == '\\' && quote == '"') {
        char next = text.charAt(++i);
        int known = ESCAPED.indexOf(next);
        word.append(known < 0 ? next : MEANT.charAt(known));
      } else if (c == '\\' && quote == '\'' && text.charAt(i + 1) == quote) {
        word.append(text.charAt(++i));
      } else {
        word.append(c);
      }
    }
    return quote == 0 ? words : null;
  }

  private static boolean isHex(String text, int at) {
    return text.substring(at, Math.min(text.length(), at + 3)).matches("x\\p{XDigit}{2}");
  }
}
