package aitta.client.transport;

import java.net.http.HttpHeaders;
import java.util.Optional;

/**
 * Answer of a node.
 *
 * @param body complete body
 * @param lines body still arriving, in place of {@code body}; null otherwise
 * @param isRepeated whether an earlier attempt at the same call may have taken effect
 */
public record HttpReply(
    int status, HttpHeaders headers, byte[] body, LineBody lines, boolean isRepeated) {
  public HttpReply(int status, HttpHeaders headers, byte[] body, LineBody lines) {
    this(status, headers, body, lines, false);
  }

  public HttpReply(int status, HttpHeaders headers, byte[] body) {
    this(status, headers, body, null);
  }

  HttpReply repeated() {
    return new HttpReply(status, headers, body, lines, true);
  }

  /** Value of a header; null if it is absent. */
  public String header(String name) {
    return headers.firstValue(name).orElse(null);
  }

  /** ETag without quotes; null if there is none. */
  public String etag() {
    return Optional.ofNullable(header("ETag")).map(HttpReply::unquoted).orElse(null);
  }

  private static String unquoted(String tag) {
    boolean quoted = tag.length() >= 2 && tag.startsWith("\"") && tag.endsWith("\"");
    return quoted ? tag.substring(1, tag.length() - 1) : tag;
  }

  boolean isProblem() {
    return status >= 400
        && header("Content-Type") != null
        && header("Content-Type").startsWith("application/problem+json");
  }
}
