package aitta.server.cluster.membership.view;

import aitta.api.ClusterReport;
import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;

/**
 * A node as the local node sees it. The local node is also listed as a peer.
 *
 * @param address the current or last known address of the node's actor system; null if it was never
 *     seen
 * @param http the address of the node's HTTP API; null if it was never seen
 * @param status never {@code REMOVED}, which only the ring records
 * @param start the number of actor systems started on the node's data directory; 0 while the node
 *     is neither a member nor a reachable outsider
 * @param reachable whether messages can reach the node; if its status is {@code UNREACHABLE}, they
 *     go through a relay
 */
public record Peer(
    NodeId id,
    @Nullable Address address,
    @Nullable HostPort http,
    ClusterReport.Status status,
    long start,
    boolean reachable) {}
