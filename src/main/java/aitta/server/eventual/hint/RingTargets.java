package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.handoff.Decommission;
import aitta.server.cluster.membership.view.RouteTable;
import java.util.List;

/** Implements {@link HintTargets} with this node's current view of the ring. */
public class RingTargets implements HintTargets {
  private final Owners owners;
  private final RouteTable routes;

  public RingTargets(Owners owners, RouteTable routes) {
    this.owners = owners;
    this.routes = routes;
  }

  @Override
  public ReplicaSet replicaSetOf(Key key) {
    return owners.replicaSet(key.range(owners.ranges()));
  }

  @Override
  public List<NodeId> fallbackNodesOf(Key key) {
    return routes.of(key).fallbacks().stream()
        .filter(node -> !owners.ring().isLeaving(node))
        .toList();
  }

  @Override
  public boolean isMember(NodeId node) {
    return owners.members().contains(node);
  }

  @Override
  public boolean isReachable(NodeId node) {
    return owners.isReachable(node);
  }

  @Override
  public boolean isLeaving() {
    return owners.ring().isLeaving(owners.self());
  }

  @Override
  public boolean mayStop() {
    return Decommission.isDecommissioned(owners.ring(), owners.self());
  }

  @Override
  public boolean isStrong(String bucket) {
    return routes.spreadOf(bucket) != Spread.APART;
  }
}
