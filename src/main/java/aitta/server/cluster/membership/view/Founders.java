package aitta.server.cluster.membership.view;

import aitta.server.support.config.ClusterSettings;
import aitta.server.support.config.HostPort;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The nodes that must take part in the creation of a cluster, according to one node's settings.
 *
 * <p>A node with an empty data directory cannot tell its first start from the loss of its disk, and
 * silence from its peers may be a partition. The founders are therefore fixed in advance. While one
 * of them still has its ring, the others cannot create a second cluster, whether they reach that
 * founder or not.
 *
 * @param seeds the configured addresses of the founders; empty if {@code nodes} is 0
 * @param nodes how many nodes must be present in total, or 0 if this node never creates a cluster
 */
public record Founders(List<HostPort> seeds, int nodes) {
  public Founders {
    seeds = List.copyOf(seeds);
  }

  /** Returns the first {@code initialNodes} seeds. A node without seeds is its own only founder. */
  public static Founders of(ClusterSettings settings) {
    List<HostPort> seeds =
        settings.seeds().isEmpty() ? List.of(settings.address()) : settings.seeds();
    int nodes = settings.initialNodes();
    return new Founders(seeds.stream().limit(nodes).toList(), nodes);
  }

  /** Returns whether the node with this configured address would create a cluster by itself. */
  public boolean isOnly(HostPort configuredAt) {
    return nodes == 1 && seeds.contains(configuredAt);
  }

  /**
   * Returns why these members may not create a cluster, as a message for the operator. Returns
   * empty if they may.
   */
  public Optional<String> obstacle(Collection<ObservedMember> present) {
    if (nodes == 0) {
      return Optional.of("waiting for an existing cluster, because AITTA_INITIAL_NODES is 0");
    }
    if (present.size() < nodes) {
      return Optional.of(
          String.format(
              "waiting for the initial nodes: %s of %s are present: %s",
              present.size(),
              nodes,
              Readiness.words(present.stream().map(ObservedMember::node).toList())));
    }
    List<HostPort> absent =
        seeds.stream()
            .filter(seed -> present.stream().noneMatch(member -> seed.equals(member.at())))
            .toList();
    return absent.isEmpty()
        ? Optional.empty()
        : Optional.of("waiting for the seeds " + Readiness.words(absent));
  }
}
