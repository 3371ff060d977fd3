package aitta.server.support.config;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP proxies that may say for which client they forward a request. This class never looks up
 * a name in DNS.
 */
public record TrustedProxies(List<Network> networks) {

  private static final String SETTING = "aitta.http.trusted-proxies";
  private static final Pattern IPV4 = Pattern.compile("(?:(?:0|[1-9]\\d{0,2})(?:\\.|$)){4}");
  private static final Pattern IPV6 = Pattern.compile("[\\p{XDigit}:.]{2,45}");
  private static final Pattern CIDR = Pattern.compile("([^/]+)(?:/(\\d{1,3}))?");

  /** An IPv4 address or a bracketed IPv6 address, with an optional port. */
  private static final Pattern WITH_PORT =
      Pattern.compile("(?:([\\d.]+)|\\[([^]]+)])(?::(\\d{1,5}))?");

  /** The addresses that have their first {@code bits} in common with {@code base}. */
  record Network(InetAddress base, int bits) {
    boolean contains(InetAddress address) {
      byte[] own = base.getAddress();
      byte[] other = address.getAddress();
      return own.length == other.length
          && new BigInteger(1, own).xor(new BigInteger(1, other)).bitLength()
              <= own.length * Byte.SIZE - bits;
    }
  }

  public TrustedProxies {
    networks = List.copyOf(networks);
  }

  /**
   * Parses IP addresses and CIDR ranges.
   *
   * @throws InvalidSettingException if a word is neither
   */
  public static TrustedProxies of(List<String> words) {
    return new TrustedProxies(words.stream().map(TrustedProxies::network).toList());
  }

  static TrustedProxies read(SettingReader reader) {
    return of(reader.words(SETTING));
  }

  private static Network network(String word) {
    Matcher parts = CIDR.matcher(word);
    InetAddress base = parts.matches() ? literal(parts.group(1)) : null;
    if (base != null) {
      int all = base.getAddress().length * Byte.SIZE;
      int bits = parts.group(2) == null ? all : Integer.parseInt(parts.group(2));
      if (bits <= all) {
        return new Network(base, bits);
      }
    }
    throw new InvalidSettingException(
        SETTING,
        word,
        "must be IP addresses or CIDR ranges, such as 10.0.0.9, 10.1.0.0/16 or fd00::/8, without"
            + " host names or ports");
  }

  /**
   * Returns the client of a request. Each proxy appends the address of its own client to
   * X-Forwarded-For, so the entries are read from the right for as long as a trusted proxy has
   * written them. Anything further left may be forged. If a trusted proxy has written no address,
   * that proxy counts as the client.
   *
   * @param peer the remote address of the connection
   * @param forwardedFor all lines of the header, joined with commas, or null if it is absent
   * @return an address whose port is 0 if the proxy has not forwarded one
   */
  public InetSocketAddress clientOf(InetSocketAddress peer, @Nullable String forwardedFor) {
    if (forwardedFor == null) {
      return peer;
    }
    InetSocketAddress client = peer;
    int end = forwardedFor.length();
    while (end > 0 && isTrusted(client.getAddress())) {
      int comma = forwardedFor.lastIndexOf(',', end - 1);
      InetSocketAddress previous = entry(forwardedFor.substring(comma + 1, end).strip());
      if (previous == null) {
        break;
      }
      client = previous;
      end = comma;
    }
    return client;
  }

  private boolean isTrusted(InetAddress address) {
    return networks.stream().anyMatch(network -> network.contains(address));
  }

  private static @Nullable InetSocketAddress entry(String text) {
    Matcher parts = WITH_PORT.matcher(text);
    String host = text;
    int port = 0;
    if (parts.matches()) {
      host = parts.group(1) != null ? parts.group(1) : parts.group(2);
      port = parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3));
    }
    InetAddress address = literal(host);
    return address == null || port > 65_535 ? null : new InetSocketAddress(address, port);
  }

  /**
   * Parses an IP address, or returns null. The JDK looks up nothing that is in brackets, and turns
   * an IPv4-mapped address back into an IPv4 address.
   */
  private static @Nullable InetAddress literal(String text) {
    String ipv6 = IPV4.matcher(text).matches() ? "::ffff:" + text : text;
    try {
      return ipv6.contains(":") && IPV6.matcher(ipv6).matches()
          ? InetAddress.getByName("[" + ipv6 + "]")
          : null;
    } catch (UnknownHostException malformed) {
      return null;
    }
  }
}
