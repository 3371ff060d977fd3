package aitta.server.frontend.http.settings;

import aitta.api.ProblemType;
import aitta.server.frontend.http.response.Refusal;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The host names that a node accepts while access control is off. Checking them protects the node
 * from requests that a malicious web page sends through a user's browser: a cross-site request is
 * detected by its {@code Origin} header, and DNS rebinding by its {@code Host} header.
 *
 * @param own this node's host names. Short forms are accepted too ({@code a} for {@code
 *     a.example}), because resolvers append search domains.
 * @param added the names in {@code aitta.http.server-names}. Pages from these origins are accepted
 *     even if a proxy rewrites the {@code Host} header.
 */
public record ServerNames(Set<String> own, Set<String> added) {
  private static final String SETTING = "aitta.http.server-names (AITTA_SERVER_NAMES)";
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:(https?)://)?(\\[[^]]*]|[^:/]*)(?::([0-9]*))?");
  private static final Pattern ADDRESS = Pattern.compile("\\[.*]|[0-9]+(\\.[0-9]+){3}");
  private static final String LOCALHOST = "localhost";

  public ServerNames {
    own = lowerCase(own);
    added = lowerCase(added);
  }

  private static Set<String> lowerCase(Set<String> names) {
    return Set.copyOf(names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList());
  }

  /** The host name and port from an Origin or Host header. */
  private record Server(String name, String port) {
    /**
     * Parses a header value. Returns null if {@code text} is null or names no host.
     *
     * @param scheme determines the default port if {@code text} has no scheme of its own
     */
    static @Nullable Server of(@Nullable String text, String scheme) {
      Matcher parts = AUTHORITY.matcher(text == null ? "" : text.strip().toLowerCase(Locale.ROOT));
      if (!parts.matches() || parts.group(2).isEmpty()) {
        return null;
      }
      String used = parts.group(1) == null ? scheme : parts.group(1);
      String port = parts.group(3) == null ? "" : parts.group(3);
      String usual = used.equals("https") ? "443" : "80";
      String name = parts.group(2);
      name = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
      return new Server(name, port.isEmpty() ? usual : port);
    }
  }

  /**
   * Checks the Host and Origin headers of a request. Each is null if it is absent.
   *
   * @throws Refusal if a web page from another origin may have sent the request
   */
  public void check(@Nullable String host, @Nullable String origin) throws Refusal {
    String scheme = origin != null && origin.startsWith("https:") ? "https" : "http";
    Server here = Server.of(host, scheme);
    if (host != null && !host.isBlank() && (here == null || !isKnown(here.name()))) {
      throw refusal(
          "the Host header is '" + host + "', which is not known as a name of this node",
          "add the name to " + SETTING + ", or enable access tokens (AITTA_TOKENS_FILE)");
    }
    if (origin == null) {
      return;
    }
    Server page = Server.of(origin, scheme);
    if (page == null || !page.equals(here) && !added.contains(page.name())) {
      throw refusal(
          "the Origin header is '" + origin + "', and cross-origin requests are not allowed",
          "if you trust the page, add its origin to aitta.http.allowed-origins (AITTA_ALLOWED_ORIGINS); if the origin is a proxy for this node, add its host name to "
              + SETTING);
    }
  }

  private boolean isKnown(String name) {
    return ADDRESS.matcher(name).matches()
        || name.equals(LOCALHOST)
        || name.endsWith('.' + LOCALHOST)
        || added.contains(name)
        || own.stream().anyMatch(one -> one.equals(name) || one.startsWith(name + '.'));
  }

  private static Refusal refusal(String what, String remedy) {
    return new Refusal(ProblemType.FORBIDDEN, what + "; nothing was done; " + remedy);
  }
}
