package aitta.api.text;

import java.util.Map;
import java.util.regex.Pattern;

/** Reads environment variables for the node and the command line. */
public final class EnvironmentValues {
  private static final Pattern QUOTED = Pattern.compile("(?s)([\"']).*\\1(\\s+#.*)?");

  private EnvironmentValues() {}

  /**
   * Returns a variable's value without surrounding whitespace, or an empty string if it is unset.
   *
   * @throws IllegalArgumentException if the value is quoted. The message omits the value, which may
   *     be a secret
   */
  public static String read(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "").strip();
    if (isQuoted(value)) {
      // Dropping the quotes here would silently give an existing node an empty data directory.
      throw new IllegalArgumentException(
          "the quotes are part of the value, as in Docker's --env-file; remove them"
              + (name.endsWith("_DIR") ? ", and move any files from the quoted path" : ""));
    }
    return value;
  }

  /** Returns whether a value still has the quotes that a shell would have removed. */
  public static boolean isQuoted(String value) {
    return QUOTED.matcher(value.strip()).matches();
  }
}
