package aitta.server.cluster.membership.view;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Snapshot of the cluster as this node sees it. Read it once per request, so that all decisions of
 * the request agree.
 *
 * @param start number of this node's actor system, counted on its data directory
 * @param secrets keys that sign context tokens, newest first; empty without a ring; never modified
 * @param peers every member of the cluster or of the ring, this node included
 * @param directoryNew whether this node's place in the ring is older than its data directory
 * @param level what all nodes can read, and may therefore be written
 */
public record ClusterView(
    NodeId self,
    long start,
    Optional<Ring> ring,
    List<byte[]> secrets,
    Map<NodeId, Peer> peers,
    boolean directoryNew,
    FeatureLevel level) {

  public ClusterView {
    secrets = List.copyOf(secrets);
    peers = Map.copyOf(peers);
  }

  /** The ring, for parts that only run once there is one. */
  public Ring knownRing() {
    return ring.orElseThrow(() -> new IllegalStateException("no ring yet"));
  }

  /** Whether messages reach a node, directly or through a relay. They always reach this node. */
  public boolean isReachable(NodeId id) {
    Peer peer = peers.get(id);
    return id.equals(self) || peer != null && peer.reachable();
  }

  /** Whether a node is reachable without a relay. Pekko's own messages are never relayed. */
  public boolean isDirect(NodeId id) {
    return id.equals(self)
        || isReachable(id) && peers.get(id).status() != Peer.PeerStatus.UNREACHABLE;
  }
}
