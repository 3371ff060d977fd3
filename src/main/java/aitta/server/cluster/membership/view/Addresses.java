package aitta.server.cluster.membership.view;

import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.support.config.HostPort;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Converts between {@link HostPort} and Pekko's {@code Address}, which keeps the brackets of IPv6.
 */
public final class Addresses {
  /** Name of every actor system. {@link ConfigCompatibility} tells clusters apart. */
  public static final String SYSTEM = "aitta";

  private Addresses() {}

  public static Address toPekko(HostPort at) {
    return new Address("pekko", SYSTEM, hostInUri(at.host()), at.port());
  }

  /**
   * @throws java.util.NoSuchElementException if the address is local
   */
  public static HostPort of(Address address) {
    return HostPort.parse(address.host().get() + ":" + address.port().get());
  }

  public static String hostInUri(String host) {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  /** Sends a message to the actor with this well-known name on the node at {@code at}. */
  public static void tell(ActorSystem<?> system, HostPort at, String name, Object message) {
    system
        .classicSystem()
        .actorSelection(toPekko(at) + "/user/" + name)
        .tell(message, ActorRef.noSender());
  }
}
