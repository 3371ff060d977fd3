package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import org.apache.pekko.actor.Address;

/**
 * Node as this one sees it. This node is a peer of its own, too.
 *
 * @param address current or last known address of its actor system; null if it was never seen
 * @param http address of its HTTP API; null if it was never seen
 * @param start number of its actor system, counted on its data directory; 0 while it is not a
 *     member
 * @param reachable whether messages can reach it; if its status is {@code UNREACHABLE}, they go
 *     through a relay
 */
public record Peer(
    NodeId id, Address address, HostPort http, PeerStatus status, long start, boolean reachable) {

  /** Status of a node as in the HTTP API. */
  public enum PeerStatus {
    JOINING,
    UP,
    UNREACHABLE,
    LEAVING
  }
}
