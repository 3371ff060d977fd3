package aitta.core.ring;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import java.util.Comparator;
import java.util.HashSet;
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
 * @param remote the nodes in other regions, which sloppy requests use only as a reserve; empty if
 *     the cluster has one region. All other nodes are called local, and at least one owner is local
 */
public record Route(
    int range,
    List<NodeId> owners,
    int epoch,
    Set<NodeId> reachable,
    List<NodeId> fallbacks,
    Set<NodeId> remote) {

  /**
   * Computes the route that node {@code self} uses for a range.
   *
   * <p>A node whose region has no owner acts as part of the region of the first reachable owner. It
   * forwards writes to that region, so its reads must go there too.
   *
   * @param replicaSet the range's replica set, which may be newer than the ring's
   */
  public static Route of(Ring ring, ReplicaSet replicaSet, NodeId self, Set<NodeId> reachable) {
    List<NodeId> owners = replicaSet.owners();
    Set<NodeId> remote = ring.remoteFrom(self);
    if (remote.containsAll(owners)) {
      remote =
          ring.remoteFrom(
              owners.stream().filter(reachable::contains).findFirst().orElse(replicaSet.primary()));
    }
    Set<NodeId> down = new HashSet<>(ring.members().keySet());
    down.removeAll(reachable);
    List<NodeId> fallbacks = localFirst(ring.fallbacks(replicaSet, down), remote);
    return new Route(replicaSet.range(), owners, replicaSet.epoch(), reachable, fallbacks, remote);
  }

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
   * Returns the local owner that the coordinator {@code node} contacts first. A coordinator that is
   * an owner picks the next owner in the list. Any other coordinator picks an owner by the hash of
   * its own id. Each coordinator thus uses the same owner for all keys of a range and can batch
   * requests, while different coordinators spread the load.
   */
  public NodeId first(NodeId node) {
    List<NodeId> local = localOwners();
    int own = local.indexOf(node);
    return local.get(Math.floorMod(own < 0 ? node.hashCode() : own + 1, local.size()));
  }

  /**
   * Returns the number of responses that the level {@code quorum} requires. For a strict request,
   * this is a majority of all owners. For a sloppy request, it is a majority of the local owners,
   * but at least two if the range has two, so that an acknowledged write is never on one disk only.
   */
  public int quorum(boolean strict) {
    int counted = strict ? owners.size() : localOwners().size();
    return Math.min(owners.size(), Math.max(2, counted / 2 + 1));
  }

  private List<NodeId> localOwners() {
    return remote.isEmpty() ? owners : owners.stream().filter(this::isLocal).toList();
  }

  public boolean isLocal(NodeId node) {
    return !remote.contains(node);
  }

  /** Returns the local nodes followed by the remote ones, each in their given order. */
  public List<NodeId> localFirst(List<NodeId> nodes) {
    return localFirst(nodes, remote);
  }

  static List<NodeId> localFirst(List<NodeId> nodes, Set<NodeId> remote) {
    return remote.isEmpty()
        ? nodes
        : nodes.stream().sorted(Comparator.comparing(remote::contains)).toList();
  }

  public boolean isOwner(NodeId node) {
    return owners.contains(node);
  }

  /** Returns the reachable owners in preference order. */
  public List<NodeId> reachableOwners() {
    return owners.stream().filter(reachable::contains).toList();
  }
}
