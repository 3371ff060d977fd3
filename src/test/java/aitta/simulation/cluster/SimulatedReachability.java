package aitta.simulation.cluster;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.Heartbeats;
import aitta.server.cluster.peer.PeerTransport;
import aitta.server.cluster.peer.Relays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the production code that decides which nodes one process can reach, in runs with {@link
 * aitta.simulation.scenario.Option#RELAYS}. Only the failure detectors and the gossip of their
 * reports are simulated. Gossip is instantaneous and ignores partitions, so a node receives at
 * least as many reports as in production.
 */
final class SimulatedReachability implements Relays.Links {
  private final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final Heartbeats<NodeId> heartbeats = new Heartbeats<>();
  private final Relays relays;
  private Set<NodeId> direct;
  private Set<NodeId> relayed = Set.of();

  SimulatedReachability(SimulatedNode node, SimulatedCluster cluster, PeerTransport network) {
    this.node = node;
    this.cluster = cluster;
    this.relays = new Relays(node.id, node.clock, network, this, this::setRelayed);
    this.direct = decide();
  }

  Relays relays() {
    return relays;
  }

  @Override
  public Collection<NodeId> nodes() {
    return node.register().ring().members().keySet();
  }

  @Override
  public boolean isDirect(NodeId other) {
    return direct.contains(other);
  }

  boolean isRelayed(NodeId other) {
    return relayed.contains(other);
  }

  /** Re-evaluates the reachability reports, as the membership actor does periodically. */
  void update() {
    Set<NodeId> now = decide();
    if (!now.equals(direct)) {
      direct = now;
      node.discardView();
    }
  }

  private Set<NodeId> decide() {
    Set<NodeId> reported = new HashSet<>();
    cluster.nodes().stream()
        .filter(observer -> !observer.isAbsent())
        .forEach(observer -> reported.addAll(observer.suspects()));
    reported.remove(node.id);
    return heartbeats.reachable(
        cluster.nodes().stream().map(each -> each.id).collect(Collectors.toSet()),
        other -> !other.equals(node.id),
        other -> !node.suspects().contains(other) && cluster.bug().trustsHeartbeats(node),
        reported,
        node.clock.nanos());
  }

  private void setRelayed(Set<NodeId> now) {
    cluster.log(() -> node.id + " uses a relay for " + now.stream().sorted().toList());
    relayed = now;
    node.discardView();
  }
}
