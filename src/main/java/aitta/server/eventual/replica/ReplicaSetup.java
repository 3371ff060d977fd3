package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Settings and collaborators that the replicas of a node share.
 *
 * @param grace minimum time to keep a dead key
 * @param starts names each start of a log
 */
public record ReplicaSetup(
    LocalDisk disk,
    Directory directory,
    NodeClock clock,
    RandomGenerator random,
    SiblingLimits limits,
    Duration grace,
    Ownership ownership,
    Published published,
    LogStarts starts) {

  /**
   * The node's data directory.
   *
   * @param isCopied whether it is a whole copy of another one, under a new id
   */
  public record Directory(String id, BooleanSupplier isCopied) {}

  /**
   * What the node knows of the owners of ranges.
   *
   * @param ranges Q
   * @param replicaSets newest replica set that the node knows for a range
   * @param isForced whether a replica set comes from a forced reconfiguration
   * @param mayVote whether this node may vote for the next replica set of a range, as far as others
   *     than the replica are concerned
   * @param compare has this node's replica of a range compared with another owner's now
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
   * What replicas write for other threads to read without asking their actors.
   *
   * @param signals told of each change
   */
  public record Published(
      ReplicaStatistics statistics,
      PeerPositions peerPositions,
      RowCache cache,
      ChangeSignals signals) {}

  NodeId self() {
    return ownership.self();
  }

  /** Q. */
  int ranges() {
    return ownership.ranges();
  }

  RowStore store() {
    return disk.store();
  }
}
