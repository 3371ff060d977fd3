package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.stream.Stream;

/**
 * The information about a peer that is remembered while the peer is unreachable and across
 * restarts.
 *
 * @param addresses the peer's latest address, followed by its configured address if it is a node of
 *     release 1.1 on a fallback port
 * @param http the address of the peer's HTTP API
 */
public record KnownPeer(
    NodeId id, List<HostPort> addresses, HostPort http, String zone, double weight) {
  public KnownPeer {
    addresses = List.copyOf(addresses);
  }

  public static KnownPeer of(MemberRoles roles, HostPort address) {
    List<HostPort> addresses = Stream.of(address, roles.configuredAt(address)).distinct().toList();
    return new KnownPeer(roles.node(), addresses, roles.http(), roles.zone(), roles.weight());
  }

  /** Returns the address at which the peer listens when it is next started. */
  public HostPort configuredAt() {
    return addresses.get(addresses.size() - 1);
  }
}
