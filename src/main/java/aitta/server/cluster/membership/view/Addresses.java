package aitta.server.cluster.membership.view;

import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.support.config.HostPort;
import org.apache.pekko.actor.Address;

/**
 * Converts between {@link HostPort} and Pekko's {@code Address}, whose IPv6 hosts are enclosed in
 * brackets.
 */
public final class Addresses {
  /**
   * The actor system name, which is the same in all clusters. The cluster name in {@link
   * ConfigCompatibility} keeps different clusters apart.
   */
  public static final String SYSTEM = "aitta";

  private Addresses() {}

  public static Address toPekko(HostPort at) {
    return new Address("pekko", SYSTEM, hostInUri(at.host()), at.port());
  }

  /**
   * Returns the host and port of a remote address.
   *
   * @throws java.util.NoSuchElementException if the address is local
   */
  public static HostPort of(Address address) {
    return HostPort.parse(address.host().get() + ":" + address.port().get());
  }

  public static String hostInUri(String host) {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }
}
