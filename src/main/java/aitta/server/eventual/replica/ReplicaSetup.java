package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.engine.Retention;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.support.clock.NodeClock;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Settings and dependencies that all replicas of a node share.
 *
 * @param starts generates a new id each time a replica starts; change feed cursors contain this id
 */
public record ReplicaSetup(
    LocalDisk disk,
    Directory directory,
    NodeClock clock,
    RandomGenerator random,
    SiblingLimits limits,
    Retention retention,
    Ownership ownership,
    Published published,
    LogStarts starts) {

  /**
   * Identifies the node's data directory.
   *
   * @param isCopied whether the directory is a complete copy of another one and has been given a
   *     new id
   */
  public record Directory(String id, BooleanSupplier isCopied) {}

  /**
   * The node's view of range ownership.
   *
   * @param ranges the number of ranges in the ring
   * @param replicaSets returns the newest known replica set of a range
   * @param isForced tests whether a replica set results from a forced reconfiguration
   * @param mayVote tests whether the node may vote on a range's next replica set; the replica also
   *     checks its own recovery state
   * @param compare triggers an immediate anti-entropy comparison of a range with another owner
   */
  public record Ownership(
      NodeId self,
      int ranges,
      IntFunction<ReplicaSet> replicaSets,
      Predicate<ReplicaSet> isForced,
      IntPredicate mayVote,
      IntConsumer compare) {
    public Ownership(Owners owners, IntPredicate mayVote, IntConsumer compare) {
      this(owners.self(), owners.ranges(), owners::replicaSet, owners::isForced, mayVote, compare);
    }
  }

  /**
   * Shared objects that the replicas update, so that other threads can read them without messaging
   * the actors.
   *
   * @param signals is notified of each changed key
   */
  public record Published(
      ReplicaStatistics statistics,
      PeerPositions peerPositions,
      RowCache cache,
      ChangeSignals signals) {}

  NodeId self() {
    return ownership.self();
  }

  /** Returns the number of ranges in the ring. */
  int ranges() {
    return ownership.ranges();
  }

  RowStore store() {
    return disk.store();
  }
}
