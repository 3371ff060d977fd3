package aitta.server.frontend.http.settings;

import aitta.api.ProblemType;
import aitta.server.frontend.http.response.Refusal;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names under which programs reach a node that asks for no tokens. Refuses the requests that a web
 * page has its reader's browser send there: a page of another server says so in {@code Origin}, and
 * one whose server has had its own name lead to this node ("DNS rebinding") in {@code Host}.
 *
 * @param own this node's names; what they begin with, up to a dot, is one too, as resolvers
 *     complete names
 * @param added names that the setting has; pages there may use the node also if a proxy puts
 *     another {@code Host} in place of theirs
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
    Set<String> all = new HashSet<>();
    names.forEach(name -> all.add(name.toLowerCase(Locale.ROOT)));
    return Set.copyOf(all);
  }

  /** Server of a URL, or what {@code Host} names. */
  private record Server(String name, String port) {
    /**
     * @param text null for none, as is the result where it names no server
     * @param scheme of the text, where it has none itself
     */
    static Server of(String text, String scheme) {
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
   * Checks where a request comes from.
   *
   * @param host header as sent; null where there is none, as for {@code origin}
   * @throws Refusal if a web page of another server may have sent it
   */
  public void check(String host, String origin) throws Refusal {
    String scheme = origin != null && origin.startsWith("https:") ? "https" : "http";
    Server here = Server.of(host, scheme);
    if (host != null && !host.isBlank() && (here == null || !isKnown(here.name()))) {
      throw refusal(
          "header Host has '" + host + "', which is not known as a name of this node",
          "add the name to " + SETTING);
    }
    if (origin == null) {
      return;
    }
    Server page = Server.of(origin, scheme);
    if (page == null || !page.equals(here) && !added.contains(page.name())) {
      throw refusal(
          "header Origin has '" + origin + "': a web page of another server sent this request",
          "add the name of its server to " + SETTING + " if it may");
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
    return new Refusal(
        ProblemType.FORBIDDEN,
        String.join(
            "; ",
            List.of(
                what,
                "nothing was done",
                remedy + ", or let clients have tokens (AITTA_TOKENS_FILE)")));
  }
}
