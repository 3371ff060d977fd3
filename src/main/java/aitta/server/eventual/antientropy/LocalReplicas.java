package aitta.server.eventual.antientropy;

import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.ReplicaStatistics;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Access to this node's replicas for recovery and repair. Safe for use by many threads; no call
 * waits for a disk. A call that names an earlier incarnation of a replica does nothing.
 */
public interface LocalReplicas {
  /** Ranges of which this node has a replica. */
  Set<Integer> ranges();

  /** State of a replica; empty while it is being read from disk. */
  Optional<ReplicaStatistics.ReplicaSummary> of(int range);

  /** Tells a replica that the other owners never saw it further. */
  void confirmed(int range, long incarnation);

  /** Tells a replica that an owner saw it further: it has to catch up. */
  void denied(int range, long incarnation);

  /** Tells a replica that it has caught up. */
  void caughtUp(int range, long incarnation);

  /** Lets a replica go on with what it has, by an operator's decision. */
  void acceptLoss(int range);

  /**
   * Replaces a replica that missed too many tombstone garbage collections by an empty one.
   *
   * @param collections number of the last collection, which the empty one counts as having applied
   */
  void orphan(int range, long incarnation, long collections);

  /** Requests up to {@code max} keys that have been dead for the grace period. */
  void deadKeys(int range, int max, ActorRef<RangeReplica.DeadKeys> replyTo);
}
