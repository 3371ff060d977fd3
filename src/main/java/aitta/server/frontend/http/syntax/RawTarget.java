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
    String local = raw.startsWith("/") ? raw : raw.replaceFirst("^.*?://[^/?]*", "");
    int mark = local.indexOf('?');
    String path = mark < 0 ? local : local.substring(0, mark);
    return new RawTarget(path.isEmpty() ? "/" : path, mark < 0 ? null : local.substring(mark + 1));
  }
}
