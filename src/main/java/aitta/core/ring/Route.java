package aitta.core.ring;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import java.util.List;
import java.util.Set;

/**
 * The owners and fallback nodes of a key, according to this node's current view.
 *
 * @param owners the owners of the key's range, in preference order
 * @param epoch the epoch of the range's replica set
 * @param reachable all reachable nodes, including this one
 * @param fallbacks the reachable nodes that are not owners, in the order in which a sloppy quorum
 *     write uses them
 */
public record Route(
    int range, List<NodeId> owners, int epoch, Set<NodeId> reachable, List<NodeId> fallbacks) {

  /** Looks up the route of a key. It is called for every request. */
  @FunctionalInterface
  public interface Routes {
    Route of(Key key);

    /** Returns all reachable nodes. The same set is returned until reachability changes. */
    default Set<NodeId> reachable() {
      return Set.of();
    }

    /** Records a decided replica set, so that later routes use its owners. */
    default void learn(ReplicaSet replicaSet) {}
  }

  /**
   * Returns the owner that the coordinator {@code node} contacts first. A coordinator that is an
   * owner picks the next owner in the list. Any other coordinator picks an owner by the hash of its
   * own id. Each coordinator thus uses the same owner for all keys of a range and can batch
   * requests, while different coordinators spread the load.
   */
  public NodeId first(NodeId node) {
    int own = owners.indexOf(node);
    return owners.get(Math.floorMod(own < 0 ? node.hashCode() : own + 1, owners.size()));
  }

  public boolean isOwner(NodeId node) {
    return owners.contains(node);
  }
}
