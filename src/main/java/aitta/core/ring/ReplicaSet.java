package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.Comparator;
import java.util.List;

/**
 * The owners of one range during one epoch. Each change of owners starts a new epoch and needs the
 * votes of a majority of the current owners. A range and an epoch therefore identify exactly one
 * replica set.
 *
 * @param range the index of the range, starting at 0
 * @param epoch the sequence number of this replica set within its range, starting at 1
 * @param owners 1 to 16 distinct nodes in preference order, the primary first. Quorum sizes are
 *     computed from their number
 * @param before the owners of the previous epoch, or an empty list. After a forced change, their
 *     predecessors follow. The epoch determines them, so {@code equals} ignores them
 */
public record ReplicaSet(int range, int epoch, List<NodeId> owners, List<NodeId> before) {
  private static final Comparator<ReplicaSet> ORDER =
      Comparator.comparingInt(ReplicaSet::epoch).thenComparing(o -> o.owners().toString());

  public ReplicaSet {
    owners = List.copyOf(owners);
    before = List.copyOf(before);
    if (range < 0 || epoch < 1) {
      throw new IllegalArgumentException(
          "the range must be at least 0 and the epoch at least 1, but got range %s and epoch %s"
              .formatted(range, epoch));
    }
    if (owners.isEmpty() || owners.size() > Placement.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "range %s must have 1 to %s owners, not %s"
              .formatted(range, Placement.MAX_REPLICAS, owners));
    }
    if (owners.stream().distinct().count() != owners.size()) {
      throw new IllegalArgumentException("range " + range + " names an owner twice: " + owners);
    }
  }

  /** Creates a replica set that has no previous owners. */
  public ReplicaSet(int range, int epoch, List<NodeId> owners) {
    this(range, epoch, owners, List.of());
  }

  /** Returns the first owner in preference order. */
  public NodeId primary() {
    return owners.get(0);
  }

  /** Returns the number of replicas of the range. */
  public int n() {
    return owners.size();
  }

  /** Returns the smallest number of owners that form a majority. */
  public int majority() {
    return n() / 2 + 1;
  }

  /**
   * Returns whether the last change dropped an owner and left an even number. A majority of the
   * previous owners is then no longer a majority: if A and C of {A, B, C} have a write and C is
   * dropped, only half of the owners have it. Quorums still find the write, but not after A has
   * lost its disk.
   */
  public boolean hasShrunkToEven() {
    return before.size() > n() && n() % 2 == 0;
  }

  /**
   * Returns whether the last change gave a sole owner a second one. Until the second owner has
   * caught up, the first still holds the only complete copy.
   */
  public boolean hasGrownFromOne() {
    return before.size() == 1 && n() > 1;
  }

  /** Returns whether the last change added {@code node} to the owners. */
  public boolean isNewOwner(NodeId node) {
    return isOwner(node) && !before.isEmpty() && !before.contains(node);
  }

  public boolean isOwner(NodeId node) {
    return owners.contains(node);
  }

  /**
   * Returns whether an operator may have forced new owners on the range between {@code before} and
   * this replica set. A normal change of owners adds 1 to the epoch, but a forced change adds
   * {@link DeparturePlan#FORCED_EPOCH_GAP}.
   */
  public boolean mayBeForcedAfter(ReplicaSet before) {
    return epoch - before.epoch >= DeparturePlan.FORCED_EPOCH_GAP;
  }

  /**
   * Returns the replica set with the higher epoch. Two different replica sets should never have the
   * same epoch, but if they do, every node picks the same one.
   */
  ReplicaSet join(ReplicaSet other) {
    if (range != other.range) {
      throw new IllegalArgumentException(
          "cannot merge replica sets of different ranges: " + range + " and " + other.range);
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
