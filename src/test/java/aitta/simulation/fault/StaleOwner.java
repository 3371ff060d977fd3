package aitta.simulation.fault;

import aitta.simulation.client.LoneClient;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Disconnects an owner for several requests of the {@link LoneClient}, and then routes the next
 * request to that owner before any hint has reached it. Random plans rarely produce this sequence.
 */
public final class StaleOwner {

  private final SimulatedCluster cluster;
  private SimulatedNode away; // the disconnected owner, or null
  private SimulatedNode back; // receives the first request after a reconnect, or null

  public StaleOwner(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Randomly disconnects an owner or reconnects it. Call this between two requests. */
  public void move(SplittableRandom random) {
    int dice = random.nextInt(8);
    if (away == null && dice < 5) {
      List<SimulatedNode> owners = cluster.ownersOf(LoneClient.KEY);
      away = owners.get(random.nextInt(owners.size()));
      connect(away, false);
    } else if (away != null && dice < 2) {
      comeBack();
    }
  }

  /** Reconnects the disconnected owner, if there is one. */
  public void comeBack() {
    if (away != null) {
      connect(away, true);
      back = forwarder().orElse(away);
      away = null;
    }
  }

  /**
   * Returns the node for the next request, which is {@code any} unless an owner has just been
   * reconnected.
   */
  public SimulatedNode orElse(SimulatedNode any) {
    SimulatedNode chosen = back == null ? any : back;
    back = null;
    return chosen;
  }

  /**
   * Returns a node that is not an owner, if there is one. Such a node can forward a write to the
   * stale owner before read repair has updated that owner.
   */
  private Optional<SimulatedNode> forwarder() {
    List<SimulatedNode> owners = cluster.ownersOf(LoneClient.KEY);
    return cluster.nodes().stream().filter(node -> !owners.contains(node)).findFirst();
  }

  private void connect(SimulatedNode owner, boolean isConnected) {
    cluster.log(() -> owner.id + (isConnected ? " is back" : " is cut off"));
    for (SimulatedNode other : cluster.nodes()) {
      if (other != owner) {
        cluster.network().set(owner.id, other.id, !isConnected);
        cluster.network().set(other.id, owner.id, !isConnected);
        owner.setReachable(other.id, isConnected);
        other.setReachable(owner.id, isConnected);
      }
    }
  }
}
