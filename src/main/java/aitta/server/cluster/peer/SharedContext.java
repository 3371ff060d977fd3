package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.support.clock.NodeClock;
import java.util.random.RandomGenerator;

/**
 * Clock, randomness, peers and owners, shared by all parts of a node. Safe for use by many threads.
 * Parts take time and randomness only from here, so that a simulation can replay them.
 */
public record SharedContext(NodeClock clock, RandomGenerator random, Peers peers, Owners owners) {
  public NodeId self() {
    return peers.self();
  }
}
