package aitta.server.cluster.membership.directory;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.stream.Stream;

/**
 * The information about a peer that is remembered while the peer is unreachable and across
 * restarts.
 *
 * @param addresses the peer's latest address, followed by its configured address if that differs.
 *     For a peer that does not announce its configured port, the list has up to {@value
 *     #MAX_ADDRESSES} recent addresses, newest first.
 * @param http the address of the peer's HTTP API
 */
public record KnownPeer(
    NodeId id, List<HostPort> addresses, HostPort http, String zone, double weight) {
  public static final int MAX_ADDRESSES = 4;

  public KnownPeer {
    addresses = List.copyOf(addresses);
  }

  /** Returns a copy with these roles and with {@code address} as the newest address. */
  public KnownPeer seen(MemberRoles roles, HostPort address) {
    Stream<HostPort> others =
        roles.port() == 0 ? addresses.stream() : Stream.of(roles.configuredAt(address));
    List<HostPort> newest =
        Stream.concat(Stream.of(address), others).distinct().limit(MAX_ADDRESSES).toList();
    return new KnownPeer(id, newest, roles.http(), roles.zone(), roles.weight());
  }

  public static KnownPeer of(MemberRoles roles, HostPort address) {
    return new KnownPeer(roles.node(), List.of(), roles.http(), roles.zone(), roles.weight())
        .seen(roles, address);
  }

  /** Returns the address at which the peer listens when it is next started. */
  public HostPort configuredAt() {
    return addresses.get(addresses.size() - 1);
  }
}
