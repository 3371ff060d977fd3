package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the steps from a range's current replica set to its target placement, changing one owner
 * at a time.
 */
public final class NextReplicaSet {
  private NextReplicaSet() {}

  /**
   * Computes the next replica set on the way to the target.
   *
   * <p>Changes are made in this order: replace owners that were removed from the ring, add missing
   * owners, replace owners that are not in the target, drop surplus owners, and reorder the owners.
   * Until the last step, a new owner stays at the end of the list, so that it does not become the
   * primary before it has the data.
   *
   * @param target the target owners in preference order
   * @param gone the nodes that are no longer members
   * @return the next replica set, or empty if the range has reached its target
   */
  public static Optional<ReplicaSet> towards(
      ReplicaSet replicaSet, List<NodeId> target, Set<NodeId> gone) {
    List<NodeId> missing = target.stream().filter(node -> !replicaSet.isOwner(node)).toList();
    List<NodeId> surplus =
        replicaSet.owners().stream().filter(node -> !target.contains(node)).toList();
    Optional<NodeId> dead = surplus.stream().filter(gone::contains).findFirst();
    if (missing.isEmpty() && surplus.isEmpty()) {
      return replicaSet.owners().equals(target)
          ? Optional.empty()
          : Optional.of(successor(replicaSet, target));
    }
    List<NodeId> next = new ArrayList<>(replicaSet.owners());
    if (!missing.isEmpty() && dead.isEmpty() && replicaSet.n() < target.size()) {
      next.add(missing.get(0));
    } else {
      if (replicaSet.n() > 1) { // A sole owner is removed only after another owner has its data.
        next.remove(dead.orElseGet(() -> surplus.get(surplus.size() - 1)));
      }
      missing.stream().findFirst().ifPresent(next::add);
    }
    return Optional.of(successor(replicaSet, next));
  }

  /**
   * Returns a no-op successor of a replica set: the same owners in the next epoch.
   *
   * <p>A change of owners is decided by Paxos. An owner that has accepted a proposal stops serving
   * the range until it learns a decision, so an abandoned proposal would block that owner
   * indefinitely. Proposing the no-op forces a decision, after which the owners serve requests
   * again.
   */
  public static ReplicaSet unchanged(ReplicaSet replicaSet) {
    return successor(replicaSet, replicaSet.owners());
  }

  /**
   * Returns whether {@code next} is a valid successor of {@code replicaSet}: it has the next epoch,
   * adds at most one owner, removes at most one, and keeps at least one.
   */
  public static boolean isStep(ReplicaSet replicaSet, ReplicaSet next) {
    Set<NodeId> added = new HashSet<>(next.owners());
    added.removeAll(replicaSet.owners());
    Set<NodeId> removed = new HashSet<>(replicaSet.owners());
    removed.removeAll(next.owners());
    return next.range() == replicaSet.range()
        && next.epoch() == replicaSet.epoch() + 1
        && added.size() <= 1
        && removed.size() <= 1
        && replicaSet.owners().stream().anyMatch(next::isOwner);
  }

  private static ReplicaSet successor(ReplicaSet replicaSet, List<NodeId> owners) {
    return new ReplicaSet(replicaSet.range(), replicaSet.epoch() + 1, owners, replicaSet.owners());
  }
}
