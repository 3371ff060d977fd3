package aitta.server.eventual.antientropy;

import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.TombstoneProtocol;
import aitta.server.persistence.state.table.Holes;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Gives recovery and anti-entropy access to this node's replicas. Implementations are thread-safe
 * and never block on disk I/O.
 *
 * <p>A replica's <em>incarnation</em> is a random id that changes whenever the replica may have
 * lost data. A call that passes an earlier incarnation has no effect.
 */
public interface LocalReplicas {
  /** Returns the ranges of which this node has a replica. */
  Set<Integer> ranges();

  /**
   * Returns the state of this node's replica of a range, or empty while the replica is being loaded
   * from disk.
   */
  Optional<ReplicaStatistics.ReplicaSummary> of(int range);

  /**
   * Notifies a restarted replica that no other owner has seen a later state of it, so it counts as
   * caught up.
   */
  void confirmed(int range, long incarnation);

  /**
   * Notifies a restarted replica that another owner has seen a later state of it. The replica has
   * lost writes and must catch up.
   */
  void denied(int range, long incarnation);

  /** Notifies a replica that it has caught up with the other owners. */
  void caughtUp(int range, long incarnation);

  /**
   * Notifies a replica that it has the data of all other owners, although too few of them are
   * caught up. That can be enough for a replica that has lost only some keys to disk corruption.
   *
   * @param withoutQuorum the rows that too few of the other owners have intact
   */
  void gathered(int range, long incarnation, Holes withoutQuorum);

  /**
   * Marks a replica as caught up although it may lack writes, because an operator has accepted
   * their loss.
   */
  void acceptLoss(int range, long incarnation);

  /**
   * Replaces a replica with an empty one, because it has missed rounds of tombstone garbage
   * collection and could resurrect deleted keys.
   *
   * @param collections number of the last round, which the empty replica treats as already applied
   */
  void orphan(int range, long incarnation, long collections);

  /**
   * Requests up to {@code max} keys that have been deleted or expired for at least the grace
   * period.
   *
   * @param from the {@link TombstoneProtocol.DeadKeys#next} of an earlier response, or null for the
   *     oldest keys
   */
  void deadKeys(
      int range, byte @Nullable [] from, int max, ActorRef<TombstoneProtocol.DeadKeys> replyTo);

  /** Passes a request to discard expired values to its replica, or refuses it if there is none. */
  void discardExpired(TombstoneProtocol.DiscardExpired request);
}
