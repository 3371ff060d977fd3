package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.stream.Stream;

/**
 * Node as remembered while it cannot be reached, and over restarts.
 *
 * @param addresses addresses for its peers, newest first, at most {@value #MAX_ADDRESSES}
 * @param http address of its HTTP API
 */
public record KnownPeer(
    NodeId id, List<HostPort> addresses, HostPort http, String zone, double weight) {
  public static final int MAX_ADDRESSES = 4;

  public KnownPeer {
    addresses = List.copyOf(addresses);
  }

  /** Updates what is known after the peer was seen at {@code address}. */
  public KnownPeer seen(MemberRoles roles, HostPort address) {
    List<HostPort> newest =
        Stream.concat(Stream.of(address), addresses.stream())
            .distinct()
            .limit(MAX_ADDRESSES)
            .toList();
    return new KnownPeer(id, newest, roles.http(), roles.zone(), roles.weight());
  }

  public static KnownPeer of(MemberRoles roles, HostPort address) {
    return new KnownPeer(
        roles.node(), List.of(address), roles.http(), roles.zone(), roles.weight());
  }
}
