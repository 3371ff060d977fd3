package aitta.simulation;

import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Request;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Keeps an owner away for several requests of a {@link LoneClient}, so that it misses whole lives
 * of the object, and gives it the next request before any hint has reached it. By chance alone that
 * hardly happens.
 */
final class StaleOwner {
  /** Longest time to live in such runs: it outlasts most absences. */
  static final long MAX_TTL_MILLIS = 8_000;

  /** Changes nothing for clients, but has an owner write down the expiry that it believes in. */
  private static final Request DELETE_OF_NO_FIELD =
      new Request.Write(
          FieldScenes.LIFE.inMap("never written"),
          null,
          Request.Supersedes.AllKnown.INSTANCE,
          null,
          ConsistencyLevel.ONE,
          false,
          false,
          LifeWrites.TIMEOUT);

  private final SimulatedCluster cluster;
  private SimulatedNode away; // null for none
  private SimulatedNode back; // for the first request after an absence; else null

  StaleOwner(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Draws a time to live: one that is over within an absence, or one that may outlast it. */
  static long ttlMillis(SplittableRandom random) {
    return random.nextLong(600, random.nextBoolean() ? 800 : MAX_TTL_MILLIS);
  }

  /** Perhaps lets an owner go, write by itself, or come back. To be called between two requests. */
  void move(SplittableRandom random) {
    int dice = random.nextInt(8);
    if (away == null && dice < 5) {
      List<SimulatedNode> owners = cluster.ownersOf(FieldScenes.LIFE);
      away = owners.get(random.nextInt(owners.size()));
      connect(away, false);
    } else if (away != null && dice < 2) {
      comeBack();
    } else if (away != null && dice < 4) {
      SimulatedNode alone = away;
      cluster.tell(() -> alone.id + " deletes a field that was never written");
      alone.run(() -> alone.process().submit(DELETE_OF_NO_FIELD, () -> true, outcome -> {}));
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
    List<SimulatedNode> owners = cluster.ownersOf(FieldScenes.LIFE);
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
