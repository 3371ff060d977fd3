package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.ReplicaStatistics;
import java.util.Optional;
import java.util.Set;

/**
 * Gives recovery and anti-entropy access to this node's replicas. Implementations are thread-safe
 * and never block on disk I/O.
 *
 * <p>A replica's <em>incarnation</em> is a random id that changes whenever the replica may have
 * lost data. A command that names an earlier incarnation has no effect.
 */
public interface LocalReplicas {
  /** Returns the ranges of which this node has a replica. */
  Set<Integer> ranges();

  /**
   * Returns the state of this node's replica of a range, or empty while the replica is being loaded
   * from disk.
   */
  Optional<ReplicaStatistics.ReplicaSummary> of(int range);

  /** Sends a command to a range's replica. If there is none, a request is refused. */
  void send(int range, RangeReplica.Command command);

  /**
   * Records the incarnation and event sequence number that a peer's replica of a range has reached,
   * against which the peer is checked for lost writes when it restarts. Incarnation 0 is ignored.
   */
  void recordPosition(int range, NodeId peer, long incarnation, long seqNr);
}
