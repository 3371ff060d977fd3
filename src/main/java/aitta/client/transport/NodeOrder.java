package aitta.client.transport;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Determines the order in which a call tries nodes: first the owners of the key, then the other
 * known nodes, then the configured seed nodes. Among the owners and among the other nodes, those in
 * the client's region come first.
 */
final class NodeOrder {
  private NodeOrder() {}

  /**
   * Sorts all known nodes by preference for a call.
   *
   * @param salt a random number that is fixed for this client and selects the preferred owner of
   *     each key. Different clients prefer different owners, which spreads the load. One client
   *     always prefers the same owner, so that it does not read older data after newer data.
   * @param isHealthy identifies healthy nodes; the others come last
   * @return each node exactly once; never empty
   */
  static List<URI> order(
      HttpCall call, Topology topology, List<URI> given, int salt, Predicate<URI> isHealthy) {
    Set<URI> all = new LinkedHashSet<>();
    if (call.key() != null) {
      int start = call.firstOwner() ? 0 : call.key().hashCode() + salt;
      all.addAll(localFirst(topology.owners(call.key()), topology, start));
    }
    all.addAll(localFirst(reachable(topology), topology, salt));
    all.addAll(rotated(given, salt));
    all.addAll(topology.nodes().values());
    List<URI> healthy = new ArrayList<>(all.size());
    List<URI> unhealthy = new ArrayList<>();
    for (URI node : all) {
      (isHealthy.test(node) ? healthy : unhealthy).add(node);
    }
    healthy.addAll(unhealthy);
    return healthy;
  }

  private static List<URI> reachable(Topology topology) {
    return topology.nodes().entrySet().stream()
        .filter(node -> !topology.unreachable().contains(node.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Rotates the local and the remote nodes separately, so that each group is loaded evenly. */
  private static List<URI> localFirst(List<URI> nodes, Topology topology, int start) {
    List<URI> local = new ArrayList<>();
    List<URI> remote = new ArrayList<>();
    nodes.forEach(node -> (topology.local().contains(node) ? local : remote).add(node));
    List<URI> ordered = rotated(local, start);
    ordered.addAll(rotated(remote, start));
    return ordered;
  }

  private static List<URI> rotated(List<URI> nodes, int start) {
    List<URI> rotated = new ArrayList<>(nodes);
    Collections.rotate(rotated, -Math.floorMod(start, Math.max(1, nodes.size())));
    return rotated;
  }
}
