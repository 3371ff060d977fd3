package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.Comparator;
import java.util.List;

/**
 * Owners of one range in one epoch. Only a majority of the owners can decide the next epoch, so an
 * epoch of a range names one replica set for ever.
 *
 * @param range index of the range, from 0
 * @param epoch counts the replica sets of the range, from 1
 * @param owners in preference order, the primary first; 1 to 16 different nodes. Their number is
 *     the n of quorums
 * @param before owners of the epoch before, as far as they are left; empty for none. They follow
 *     from the epoch, so two sets are equal without a look at them
 */
public record ReplicaSet(int range, int epoch, List<NodeId> owners, List<NodeId> before) {
  private static final Comparator<ReplicaSet> ORDER =
      Comparator.comparingInt(ReplicaSet::epoch).thenComparing(o -> o.owners().toString());

  public ReplicaSet {
    owners = List.copyOf(owners);
    before = List.copyOf(before);
    if (range < 0 || epoch < 1) {
      throw new IllegalArgumentException(
          "range " + range + " and epoch " + epoch + " start at 0 and 1");
    }
    if (owners.isEmpty() || owners.size() > Placement.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "range " + range + " has 1 to " + Placement.MAX_REPLICAS + " owners, not " + owners);
    }
    if (owners.stream().distinct().count() != owners.size()) {
      throw new IllegalArgumentException("range " + range + " names an owner twice: " + owners);
    }
  }

  /** Replica set without one before it. */
  public ReplicaSet(int range, int epoch, List<NodeId> owners) {
    this(range, epoch, owners, List.of());
  }

  /** The first owner, which is asked first. */
  public NodeId primary() {
    return owners.get(0);
  }

  /** n: number of replicas of the range. */
  public int n() {
    return owners.size();
  }

  /** Smallest number of owners that is more than half of them. */
  public int majority() {
    return n() / 2 + 1;
  }

  public boolean isOwner(NodeId node) {
    return owners.contains(node);
  }

  /**
   * Whether a forced reconfiguration may lie between {@code before} and this replica set, judged by
   * the distance of their epochs.
   */
  public boolean mayBeForcedAfter(ReplicaSet before) {
    return epoch - before.epoch >= DeparturePlan.FORCED_BEYOND;
  }

  /**
   * Returns the newer replica set. Two of one epoch cannot both have been decided; should it
   * happen, every node picks the same one.
   */
  ReplicaSet join(ReplicaSet other) {
    if (range != other.range) {
      throw new IllegalArgumentException("replica sets of ranges " + range + " and " + other.range);
    }
    return ORDER.compare(this, other) >= 0 ? this : other;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ReplicaSet that
        && range == that.range
        && epoch == that.epoch
        && owners.equals(that.owners);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * range + epoch) + owners.hashCode();
  }
}
