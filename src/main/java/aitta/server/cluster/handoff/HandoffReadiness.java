package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.OwnerMessage.OwnerState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether the next replica set of a range can be proposed now, and otherwise reports what
 * is blocking it. Not thread-safe.
 */
final class HandoffReadiness {
  private final ReplicaSet replicaSet;
  private final Optional<ReplicaSet> wanted;
  private final Set<NodeId> gone;
  private final Map<NodeId, OwnerState> ownerStates = new HashMap<>();
  private boolean filled;
  private boolean hasRaftLog;
  private boolean isRaftLogRequested; // by the latest request to the new owner
  private boolean taking = true; // whether the new owner is accepting data

  /**
   * Starts tracking one change of a replica set.
   *
   * @param replicaSet the range's current replica set
   * @param wanted the next replica set, or empty if the range already has its target owners
   * @param gone the owners that are no longer members of the ring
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

  /** Returns the node that the change adds to the replica set, if any. */
  Optional<NodeId> newOwner() {
    return wanted.flatMap(
        next -> next.owners().stream().filter(node -> !replicaSet.isOwner(node)).findFirst());
  }

  /** Returns the owner that the change removes, or empty if it removes none. */
  Optional<NodeId> formerOwner() {
    return wanted.flatMap(
        next -> replicaSet.owners().stream().filter(node -> !next.isOwner(node)).findFirst());
  }

  /**
   * Returns the owners that must respond before the change can proceed. Owners that have left the
   * ring are normally skipped. However, if the replica set has only two owners, Paxos needs both
   * votes. For example, after {A,B,C} has become {A,B}, B may be the only owner with the writes
   * that B and C acknowledged.
   */
  List<NodeId> owners() {
    return replicaSet.owners().stream()
        .filter(owner -> !gone.contains(owner) || replicaSet.n() == 2)
        .toList();
  }

  /** Returns the nodes that the change needs: the required owners and the new owner. */
  List<NodeId> needed() {
    return Stream.concat(owners().stream(), newOwner().stream()).toList();
  }

  void recordState(NodeId owner, OwnerState answer) {
    ownerStates.put(owner, answer);
    hasRaftLog |= answer.hasRaftLog();
  }

  /** Returns the next request for the new owner. Pass the response to {@link #filled}. */
  OwnerMessage.Fill requestCopy(long id, NodeId self) {
    // A range that is blocked may have no leader, and must not hold up the transfers of others.
    isRaftLogRequested = hasRaftLog && ownerStates.values().stream().allMatch(OwnerState::caughtUp);
    return new OwnerMessage.Fill(
        id, replicaSet, formerOwner().orElse(self), bytes(), isRaftLogRequested);
  }

  /** Records that an owner did not respond. */
  void silent(NodeId owner) {
    ownerStates.remove(owner);
  }

  void filled(boolean isFilled) {
    filled = isFilled;
    taking = true;
  }

  /** Records that the new owner did not respond or has no free disk space. */
  void newOwnerUnavailable() {
    filled = false;
    taking = false;
  }

  /** Returns the largest size of the range that any owner has reported. */
  long bytes() {
    return ownerStates.values().stream().mapToLong(OwnerState::bytes).max().orElse(0);
  }

  /**
   * Returns whether an owner has accepted a proposal for the next replica set. If so, a Paxos round
   * is in progress or was abandoned.
   */
  boolean isSealed() {
    return ownerStates.values().stream()
        .anyMatch(one -> one.sealed() && one.replicaSet().epoch() == replicaSet.epoch());
  }

  /**
   * Returns the owners that must start anti-entropy. For each pair of owners that have not yet
   * synchronized with each other in this epoch, the result contains the one that comes first in the
   * replica set.
   */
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
    OwnerState answer = ownerStates.get(one);
    return answer != null && isCurrent(answer) && answer.comparedWith().contains(other);
  }

  private boolean isCurrent(OwnerState answer) {
    return answer.replicaSet().epoch() == replicaSet.epoch();
  }

  /** Returns what prevents the next replica set from being proposed, or empty if nothing does. */
  Optional<String> missing() {
    Set<NodeId> silent = new TreeSet<>(owners());
    silent.removeAll(ownerStates.keySet());
    List<NodeId> unaware = nodes(one -> !isCurrent(one));
    List<NodeId> catchingUp = nodes(one -> !one.caughtUp());
    Set<NodeId> split = toCompare();
    if (wanted.isEmpty()) {
      return Optional.of("the range already has its target owners");
    } else if (!silent.isEmpty()) {
      return Optional.of("there is no answer from the owners " + silent);
    } else if (!unaware.isEmpty()) {
      return Optional.of(unaware + " are in another epoch of the replica set");
    } else if (!catchingUp.isEmpty()) {
      return Optional.of(catchingUp + " have not caught up");
    } else if (newOwner().isPresent() && (!filled || hasRaftLog != isRaftLogRequested)) {
      return Optional.of(newOwner().get() + " is still copying the range");
    }
    return split.isEmpty()
        ? Optional.empty()
        : Optional.of(
            split + " have not completed anti-entropy with all other owners in this epoch");
  }

  /** Returns whether all required owners have responded. */
  boolean haveAllOwnersResponded() {
    return ownerStates.keySet().containsAll(owners());
  }

  /**
   * Returns whether the change is stalled, because an owner does not respond or the new owner does
   * not accept data.
   */
  boolean isHeldUp() {
    return !haveAllOwnersResponded() || newOwner().isPresent() && !taking;
  }

  /**
   * Returns whether, according to the latest responses, the change is waiting only for the new
   * owner to finish copying.
   */
  boolean isOnlyBeingFilled() {
    boolean owners =
        haveAllOwnersResponded()
            && ownerStates.values().stream().allMatch(one -> isCurrent(one) && one.caughtUp())
            && toCompare().isEmpty();
    return newOwner().isPresent() && !filled && owners && !isSealed();
  }

  private List<NodeId> nodes(Predicate<OwnerState> is) {
    return ownerStates.keySet().stream()
        .filter(node -> is.test(ownerStates.get(node)))
        .sorted()
        .toList();
  }

  /**
   * Returns the replica set to propose now, or empty if the change must wait. This is normally the
   * next step towards the target owners. An owner that accepted an unfinished proposal is sealed,
   * which means that it rejects writes. In that case, the current owners are proposed again, so
   * that a decision releases the sealed owner.
   */
  Optional<ReplicaSet> proposal() {
    if (missing().isEmpty()) {
      return wanted;
    }
    return isSealed() ? Optional.of(NextReplicaSet.unchanged(replicaSet)) : Optional.empty();
  }
}
