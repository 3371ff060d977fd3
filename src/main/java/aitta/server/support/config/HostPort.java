package aitta.server.support.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A host name or IP address with a port.
 *
 * @param host the host in canonical form: lower case, IPv6 in its shortest form without brackets,
 *     and 127.0.0.1 for {@code localhost}, because peers identify a node by exactly one address
 */
public record HostPort(String host, int port) {
  /** Wildcard addresses. A node can listen on them, but peers cannot connect to them. */
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0", "*");

  /**
   * The phrase that error messages use for a valid host name. It lists the allowed characters
   * because Docker generates names with underscores, which are not allowed.
   */
  static final String HOST = "a host name (of letters, digits, - and .)";

  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,252})");

  private static final Pattern IPV6 =
      Pattern.compile("[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*(%[a-z0-9._-]+)?");

  public HostPort {
    host = canonical(host);
    if (!isHost(host)) {
      throw new IllegalArgumentException("'" + host + "' is neither " + HOST + " nor an address");
    }
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException("port " + port + " is not from 1 to 65535");
    }
  }

  /**
   * Parses an address such as {@code host:7600}, {@code 10.0.0.1:7600} or {@code [::1]:7600}.
   *
   * @throws IllegalArgumentException if {@code text} has none of these forms
   */
  public static HostPort parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 0) {
      throw new IllegalArgumentException("'" + text + "' has no port; write host:port");
    }
    String host = text.substring(0, colon);
    String port = text.substring(colon + 1);
    if (!port.matches("[0-9]{1,5}")) {
      throw new IllegalArgumentException("'" + text + "' does not end in a port; write host:port");
    }
    if (IPV6.matcher(host).matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is an IPv6 address without brackets; write [::1]:7600");
    }
    return new HostPort(withoutBrackets(host), Integer.parseInt(port));
  }

  /**
   * Returns whether {@code host} is a well-formed host name or IP address, without resolving it.
   */
  static boolean isHost(String host) {
    return NAME.matcher(host).matches() || ipv6(host).isPresent();
  }

  static boolean isWildcard(String host) {
    return WILDCARDS.contains(host);
  }

  /**
   * Returns the canonical form of a host name or IP address, so that different spellings compare as
   * equal.
   */
  static String canonical(String host) {
    String lower = withoutBrackets(host.toLowerCase(Locale.ROOT));
    return lower.equals("localhost") ? "127.0.0.1" : ipv6(lower).orElse(lower);
  }

  /**
   * Returns the canonical form of an IPv6 address, or empty if {@code host} is not one. Performs no
   * DNS lookup.
   */
  private static Optional<String> ipv6(String host) {
    if (!IPV6.matcher(host).matches()) {
      return Optional.empty();
    }
    // Strip the IPv6 zone id, such as %eth0, because it may name a network interface of another
    // machine.
    String address = host.replaceFirst("%.*", "");
    try {
      // This never causes a DNS lookup, because a host name cannot contain a colon.
      String full = InetAddress.getByName(address).getHostAddress();
      return Optional.of(shortest(full) + host.substring(address.length()));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** Replaces the longest run of zero groups with {@code ::}, as RFC 5952 specifies. */
  private static String shortest(String address) {
    for (int more = 7; more > 0; more--) {
      String shorter = address.replaceFirst("(^|:)0(:0){" + more + "}(:|$)", "::");
      if (!shorter.equals(address)) {
        return shorter;
      }
    }
    return address;
  }

  /** Removes the brackets around an IPv6 address, if there are any. */
  static String withoutBrackets(String host) {
    return isBracketed(host) ? host.substring(1, host.length() - 1) : host;
  }

  private static boolean isBracketed(String host) {
    return host.startsWith("[") && host.endsWith("]") && host.indexOf(':') >= 0;
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
