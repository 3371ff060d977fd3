package aitta.server.frontend.http.syntax;

import org.jspecify.annotations.Nullable;

/**
 * The raw request target, split into path and query. Nothing is decoded or normalized, because
 * {@code ..} is a valid key and {@code %2F} is not a path separator.
 *
 * @param query the text after the question mark, or null if there is none
 */
public record RawTarget(String path, @Nullable String query) {

  /**
   * Splits a request target.
   *
   * @param raw origin form ({@code /path?query}), absolute form ({@code http://host/path?query}),
   *     or {@code *}. RFC 9112, section 3.2.
   */
  public static RawTarget of(String raw) {
    int start = raw.startsWith("/") ? 0 : startOfPath(raw);
    int mark = raw.indexOf('?', start);
    String path = raw.substring(start, mark < 0 ? raw.length() : mark);
    return new RawTarget(path.isEmpty() ? "/" : path, mark < 0 ? null : raw.substring(mark + 1));
  }

  private static int startOfPath(String raw) {
    int authority = raw.indexOf("://");
    if (authority < 0) {
      return 0;
    }
    for (int i = authority + 3; i < raw.length(); i++) {
      if (raw.charAt(i) == '/' || raw.charAt(i) == '?') {
        return i;
      }
    }
    return raw.length();
  }
}
