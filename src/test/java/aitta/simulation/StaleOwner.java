package aitta.simulation;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Keeps an owner away for several requests of the {@link LoneClient}, and sends it the next request
 * before any hint has reached it. Random plans hardly ever do that.
 */
final class StaleOwner {

  private final SimulatedCluster cluster;
  private SimulatedNode away; // null for none
  private SimulatedNode back; // for the first request after an absence; else null

  StaleOwner(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Randomly disconnects an owner or reconnects it. Call this between two requests. */
  void move(SplittableRandom random) {
    int dice = random.nextInt(8);
    if (away == null && dice < 5) {
      List<SimulatedNode> owners = cluster.ownersOf(LoneClient.KEY);
      away = owners.get(random.nextInt(owners.size()));
      connect(away, false);
    } else if (away != null && dice < 2) {
      comeBack();
    }
  }

  /** Ends the absence of an owner, if one is away. */
  void comeBack() {
    if (away != null) {
      connect(away, true);
      back = forwarder().orElse(away);
      away = null;
    }
  }

  /** Chooses the node for a request: {@code any}, unless an owner has just come back. */
  SimulatedNode orElse(SimulatedNode any) {
    SimulatedNode chosen = back == null ? any : back;
    back = null;
    return chosen;
  }

  /** A node that is no owner: its reads may not repair the owner that gets its writes. */
  private Optional<SimulatedNode> forwarder() {
    List<SimulatedNode> owners = cluster.ownersOf(LoneClient.KEY);
    return cluster.nodes().stream().filter(node -> !owners.contains(node)).findFirst();
  }

  private void connect(SimulatedNode owner, boolean isConnected) {
    cluster.tell(() -> owner.id + (isConnected ? " is back" : " is cut off"));
    for (SimulatedNode other : cluster.nodes()) {
      if (other != owner) {
        cluster.network().set(owner.id, other.id, !isConnected);
        cluster.network().set(other.id, owner.id, !isConnected);
        owner.sees(other.id, isConnected);
        other.sees(owner.id, isConnected);
      }
    }
  }
}
