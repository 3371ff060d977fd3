package aitta.core.ring;

import aitta.core.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The newest replica set of each range, and the ranges that were reconfigured by force. Instances
 * are immutable, and {@link #join} is commutative, associative and idempotent.
 *
 * @param byRange one replica set per range, in ring order
 * @param forced the ranges whose current replica set results from a forced reconfiguration
 */
record ReplicaSets(List<ReplicaSet> byRange, Set<Integer> forced) {
  /**
   * Validates the replica sets.
   *
   * @throws IllegalArgumentException unless there is exactly one replica set per range, in ring
   *     order
   */
  ReplicaSets {
    byRange = List.copyOf(byRange);
    forced = Set.copyOf(forced);
    KeyRange.checkCount(byRange.size());
    for (int range = 0; range < byRange.size(); range++) {
      if (byRange.get(range).range() != range) {
        throw new IllegalArgumentException(
            "the replica set of range %s is out of order, at index %s"
                .formatted(byRange.get(range).range(), range));
      }
    }
  }

  /**
   * Returns a copy that includes the given replica sets where they are newer, or this instance if
   * none is newer.
   */
  ReplicaSets with(Collection<ReplicaSet> replicaSets) {
    List<ReplicaSet> changed = new ArrayList<>(byRange);
    Set<Integer> marks = new HashSet<>(forced);
    for (ReplicaSet replicaSet : replicaSets) {
      ReplicaSet old = changed.get(replicaSet.range());
      changed.set(replicaSet.range(), old.join(replicaSet));
      if (replicaSet.epoch() > old.epoch()) {
        marks.remove(replicaSet.range());
      }
    }
    return changed.equals(byRange) ? this : new ReplicaSets(changed, marks);
  }

  /**
   * Like {@link #with}, but also marks the ranges of the given replica sets as reconfigured by
   * force.
   */
  ReplicaSets withForced(Collection<ReplicaSet> replicaSets) {
    ReplicaSets changed = with(replicaSets);
    Set<Integer> marks = new HashSet<>(changed.forced);
    replicaSets.stream()
        .filter(replicaSet -> changed.byRange.get(replicaSet.range()).epoch() == replicaSet.epoch())
        .forEach(replicaSet -> marks.add(replicaSet.range()));
    return new ReplicaSets(changed.byRange, marks);
  }

  /**
   * Merges two instances by taking the newer replica set of each range. A replica set is marked as
   * forced if either side has marked it.
   */
  ReplicaSets join(ReplicaSets other) {
    List<ReplicaSet> replicaSets =
        IntStream.range(0, byRange.size())
            .mapToObj(r -> byRange.get(r).join(other.byRange.get(r)))
            .toList();
    Set<Integer> marks = new HashSet<>();
    Stream.of(this, other)
        .forEach(one ->
            one.forced.stream()
                .filter(r -> one.byRange.get(r).epoch() == replicaSets.get(r).epoch())
                .forEach(marks::add));
    return new ReplicaSets(replicaSets, marks);
  }
}
