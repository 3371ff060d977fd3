package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.support.clock.NodeClock;
import java.util.random.RandomGenerator;

/**
 * The clock, random generator, peer messaging and range ownership that all components of a node
 * share. Components get time and randomness only from here, so that a simulation is reproducible.
 * This class is thread-safe.
 */
public record SharedContext(NodeClock clock, RandomGenerator random, Peers peers, Owners owners) {
  public NodeId self() {
    return peers.self();
  }
}
