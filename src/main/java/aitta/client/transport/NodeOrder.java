package aitta.client.transport;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Order in which to ask nodes: owners, other nodes, then the initial addresses. */
final class NodeOrder {
  private NodeOrder() {}

  /**
   * Orders all known nodes.
   *
   * @param salt of this client. Clients prefer different owners, to spread the load; one client
   *     prefers the same owner of a key, so that its reads do not go back in time
   * @param isHealthy unhealthy nodes come last
   * @return each node once; never empty
   */
  static List<URI> order(
      HttpCall call, Topology topology, List<URI> given, int salt, Predicate<URI> isHealthy) {
    Set<URI> all = new LinkedHashSet<>();
    if (call.key() != null) {
      int start = call.firstOwner() ? 0 : call.key().hashCode() + salt;
      all.addAll(rotated(topology.owners(call.key()), start));
    }
    all.addAll(rotated(reachable(topology), salt));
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

  private static List<URI> rotated(List<URI> nodes, int start) {
    List<URI> rotated = new ArrayList<>(nodes);
    Collections.rotate(rotated, -Math.floorMod(start, Math.max(1, nodes.size())));
    return rotated;
  }
}
