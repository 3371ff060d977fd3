package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import java.util.List;

/**
 * The information about a peer that is remembered while the peer is unreachable and across
 * restarts.
 *
 * @param addresses the peer's latest address. An entry that an earlier release stored for a node of
 *     release 1.1 on a fallback port also has the configured address, in second place.
 * @param http the address of the peer's HTTP API
 */
public record KnownPeer(
    NodeId id, List<HostPort> addresses, HostPort http, String zone, double weight) {
  public KnownPeer {
    addresses = List.copyOf(addresses);
  }

  public static KnownPeer of(MemberRoles roles, HostPort address) {
    return new KnownPeer(
        roles.node(), List.of(address), roles.http(), roles.zone(), roles.weight());
  }

  /** Returns the address at which the peer listens when it is next started. */
  public HostPort configuredAt() {
    return addresses.get(addresses.size() - 1);
  }
}
