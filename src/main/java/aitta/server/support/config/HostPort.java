package aitta.server.support.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Host, by name or address, and port.
 *
 * @param host in lower case; IPv6 without its brackets, in its shortest form; 127.0.0.1 for {@code
 *     localhost}, since peers know a node by one address alone
 */
public record HostPort(String host, int port) {
  /** Addresses to listen on, at which no node can be reached. */
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0", "*");

  /** Form of a name, in words. Docker makes names with an underscore, which are none. */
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
   * Reads {@code host:port}, {@code 10.0.0.1:7600} or {@code [::1]:7600}.
   *
   * @throws IllegalArgumentException if {@code text} is none of these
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

  /** Whether {@code host} is a well-formed name or address; does not resolve it. */
  static boolean isHost(String host) {
    return NAME.matcher(host).matches() || ipv6(host).isPresent();
  }

  static boolean isWildcard(String host) {
    return WILDCARDS.contains(host);
  }

  /** Name or address in the form in which hosts are compared. */
  static String canonical(String host) {
    String lower = withoutBrackets(host.toLowerCase(Locale.ROOT));
    return lower.equals("localhost") ? "127.0.0.1" : ipv6(lower).orElse(lower);
  }

  /** The one form of an IPv6 address; empty if {@code host} is none. Looks up no name. */
  private static Optional<String> ipv6(String host) {
    if (!IPV6.matcher(host).matches()) {
      return Optional.empty();
    }
    String address = host.replaceFirst("%.*", ""); // the zone may be of another machine
    try {
      // Never a lookup: no name has a colon.
      String full = InetAddress.getByName(address).getHostAddress();
      return Optional.of(shortest(full) + host.substring(address.length()));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** Leaves out the longest run of zeros, as RFC 5952 has it. */
  private static String shortest(String address) {
    for (int more = 7; more > 0; more--) {
      String shorter = address.replaceFirst("(^|:)0(:0){" + more + "}(:|$)", "::");
      if (!shorter.equals(address)) {
        return shorter;
      }
    }
    return address;
  }

  /** Text of an address without the brackets of IPv6. */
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
