package aitta.server.cluster.membership.view;

import aitta.api.ClusterReport;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * An immutable snapshot of the cluster as this node sees it. Read it once per request, so that all
 * decisions of the request are consistent.
 *
 * @param start the number of actor systems started on this node's data directory, including the
 *     current one
 * @param secrets the keys that sign context tokens, newest first; empty without a ring; must not be
 *     modified
 * @param peers every member of the cluster or of the ring, including this node
 * @param level the feature level that all nodes support, which limits the formats that may be
 *     written
 * @param members the actor systems in which the peers currently run
 */
public record ClusterView(
    NodeId self,
    long start,
    Optional<Ring> ring,
    List<byte[]> secrets,
    Map<NodeId, Peer> peers,
    FeatureLevel level,
    MemberDirectory members) {

  public ClusterView {
    secrets = List.copyOf(secrets);
    peers = Map.copyOf(peers);
  }

  /**
   * Returns the ring, for components that run only after the node has one.
   *
   * @throws IllegalStateException if the node has no ring yet
   */
  public Ring knownRing() {
    return ring.orElseThrow(() -> new IllegalStateException("this node has not joined a ring yet"));
  }

  /**
   * Returns whether messages can reach a node, directly or through a relay. The local node is
   * always reachable.
   */
  public boolean isReachable(NodeId id) {
    Peer peer = peers.get(id);
    return id.equals(self) || peer != null && peer.reachable();
  }

  /**
   * Returns whether a node is reachable without a relay. Pekko's own messages are never relayed.
   */
  public boolean isDirect(NodeId id) {
    return id.equals(self)
        || isReachable(id)
            && Objects.requireNonNull(peers.get(id)).status() != ClusterReport.Status.UNREACHABLE;
  }

  /** Returns the sorted ids of the reachable nodes that are not up in this node's Pekko cluster. */
  public List<NodeId> outsiders() {
    return members.outsiders().stream().map(ObservedMember::node).toList();
  }
}
