package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.OwnerMessage.Stands;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides whether the next replica set of a range may be proposed now, and tells what is missing.
 * Used by one thread.
 */
final class HandoffReadiness {
  private final ReplicaSet replicaSet;
  private final Optional<ReplicaSet> wanted;
  private final Set<NodeId> gone;
  private final Map<NodeId, Stands> stands = new HashMap<>();
  private boolean filled;
  private boolean taking = true; // of the new owner

  /**
   * @param replicaSet the newest decided one
   * @param wanted its successor; empty where the range is where it should be
   * @param gone owners that are no members of the ring any more
   */
  HandoffReadiness(ReplicaSet replicaSet, Optional<ReplicaSet> wanted, Set<NodeId> gone) {
    this.replicaSet = replicaSet;
    this.wanted = wanted;
    this.gone = Set.copyOf(gone);
  }

  ReplicaSet replicaSet() {
    return replicaSet;
  }

  boolean isSame(ReplicaSet otherSet, Optional<ReplicaSet> otherWanted, Set<NodeId> otherGone) {
    return replicaSet.equals(otherSet) && wanted.equals(otherWanted) && gone.equals(otherGone);
  }

  /** Node that is to become an owner. */
  Optional<NodeId> newOwner() {
    return wanted.flatMap(
        next -> next.owners().stream().filter(node -> !replicaSet.isOwner(node)).findFirst());
  }

  /** Owner that is to go; empty where the replica set grows. */
  Optional<NodeId> formerOwner() {
    return wanted.flatMap(
        next -> replicaSet.owners().stream().filter(node -> !next.isOwner(node)).findFirst());
  }

  /**
   * Owners that have to answer. Of two both, as both have to vote: after {A,B,C} has become {A,B},
   * B may be the only one with what it acknowledged together with C.
   */
  List<NodeId> owners() {
    return replicaSet.owners().stream()
        .filter(owner -> !gone.contains(owner) || replicaSet.n() == 2)
        .toList();
  }

  /** Nodes without which the change cannot go on. */
  List<NodeId> needed() {
    return Stream.concat(owners().stream(), newOwner().stream()).toList();
  }

  void stands(NodeId owner, Stands answer) {
    stands.put(owner, answer);
  }

  /** Notes that an owner did not answer. */
  void silent(NodeId owner) {
    stands.remove(owner);
  }

  void filled(boolean isFilled) {
    filled = isFilled;
    taking = true;
  }

  /** Notes that the new owner did not answer, or has no room. */
  void takesNothing() {
    filled = false;
    taking = false;
  }

  /** Size of the range, as the owner with the most says. */
  long bytes() {
    return stands.values().stream().mapToLong(Stands::bytes).max().orElse(0);
  }

  /** Whether an owner has accepted a successor: then a decision is under way, or was abandoned. */
  boolean isSealed() {
    return stands.values().stream()
        .anyMatch(one -> one.sealed() && one.replicaSet().epoch() == replicaSet.epoch());
  }

  /** Owners that have to begin an exchange, since a pair has not compared under this epoch. */
  Set<NodeId> toCompare() {
    Set<NodeId> first = new TreeSet<>();
    List<NodeId> owners = owners();
    for (int i = 0; i < owners.size(); i++) {
      for (int j = i + 1; j < owners.size(); j++) {
        if (!areCompared(owners.get(i), owners.get(j))) {
          first.add(owners.get(i));
        }
      }
    }
    return first;
  }

  private boolean areCompared(NodeId one, NodeId other) {
    return knows(one, other) || knows(other, one);
  }

  private boolean knows(NodeId one, NodeId other) {
    Stands answer = stands.get(one);
    return answer != null && isCurrent(answer) && answer.comparedWith().contains(other);
  }

  private boolean isCurrent(Stands answer) {
    return answer.replicaSet().epoch() == replicaSet.epoch();
  }

  /** What keeps the next replica set from being proposed; empty where nothing does. */
  Optional<String> missing() {
    Set<NodeId> silent = new TreeSet<>(owners());
    silent.removeAll(stands.keySet());
    Set<NodeId> unaware = nodes(one -> !isCurrent(one));
    Set<NodeId> catchingUp = nodes(one -> !one.caughtUp());
    Set<NodeId> split = toCompare();
    if (wanted.isEmpty()) {
      return Optional.of("it is where it should be");
    } else if (!silent.isEmpty()) {
      return Optional.of("no answer from " + silent);
    } else if (!unaware.isEmpty()) {
      return Optional.of(unaware + " know another epoch");
    } else if (!catchingUp.isEmpty()) {
      return Optional.of(catchingUp + " have not caught up");
    } else if (newOwner().isPresent() && !filled) {
      return Optional.of(newOwner().get() + " is being filled");
    }
    return split.isEmpty()
        ? Optional.empty()
        : Optional.of(split + " have not compared with all others in this epoch");
  }

  /** Whether all owners that have to answer have done so. */
  boolean isHeardOfAll() {
    return stands.keySet().containsAll(owners());
  }

  /** Whether an owner does not answer, or the new owner takes nothing. */
  boolean isHeldUp() {
    return !isHeardOfAll() || newOwner().isPresent() && !taking;
  }

  /** Whether nothing is missing but a filled new owner, as far as the owners have answered. */
  boolean isOnlyBeingFilled() {
    boolean owners =
        isHeardOfAll()
            && stands.values().stream().allMatch(one -> isCurrent(one) && one.caughtUp())
            && toCompare().isEmpty();
    return newOwner().isPresent() && !filled && owners && !isSealed();
  }

  private Set<NodeId> nodes(java.util.function.Predicate<Stands> is) {
    Set<NodeId> nodes = new HashSet<>();
    stands.forEach(
        (node, answer) -> {
          if (is.test(answer)) {
            nodes.add(node);
          }
        });
    return new TreeSet<>(nodes);
  }

  /**
   * Replica set to propose now: the next step towards the target, or the same owners again where a
   * seal has to be ended; empty where nothing may be proposed yet.
   */
  Optional<ReplicaSet> proposal() {
    if (missing().isEmpty()) {
      return wanted;
    }
    return isSealed() ? Optional.of(NextReplicaSet.unchanged(replicaSet)) : Optional.empty();
  }
}
