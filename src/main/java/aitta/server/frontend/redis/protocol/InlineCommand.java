package aitta.server.frontend.redis.protocol;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses inline commands, as typed into a terminal or sent by {@code redis-cli --pipe}. Arguments
 * are separated by spaces, and an argument that contains spaces is quoted. Double quotes support
 * escapes such as {@code \t} and {@code \x0a}.
 */
public final class InlineCommand {
  private static final String SPACES = " \t\r\f\013";
  private static final String ESCAPED = "nrtba";
  private static final String MEANT = "\n\r\t\b\007";

  private InlineCommand() {}

  /**
   * Splits an inline command into its arguments.
   *
   * @param line the command, with one character per byte
   * @return null if a quote is not closed, or if a closing quote is not followed by a space
   */
  public static @Nullable List<byte[]> words(String line) {
    List<byte[]> words = new ArrayList<>();
    StringBuilder word = null; // null between arguments
    char quote = 0; // the open quote character, or 0 outside quotes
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
