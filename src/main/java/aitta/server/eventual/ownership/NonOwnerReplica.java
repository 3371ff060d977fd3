package aitta.server.eventual.ownership;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides the exchanges of a replica whose node does not own the range: pending, then it is being
 * filled; or retiring, then the owners are to have all of it before it goes. Else writes that it
 * acknowledged would be on fewer disks than promised. Used by one thread.
 */
final class NonOwnerReplica {
  /**
   * State of an owner when it had all of this replica.
   *
   * @param epoch that the owner knew by then
   * @param caughtUp whether the owner's replica had caught up
   */
  private record HandedOff(int epoch, boolean caughtUp) {}

  /** Stands for the incarnation of an unverified replica, which does not tell its own. */
  static final long ANY_INCARNATION = -1;

  private static final long REFRESH_MILLIS = 2_000;
  private static final long PAUSE_MILLIS = 500;
  private static final long UNWANTED_MILLIS = 60_000;

  /** Longest wait for the last owners, which may have a full disk or be unable to catch up. */
  private static final long LAST_OWNER_MILLIS = 20_000;

  /** Wait before a pending replica goes that the ring does not want here any more. */
  private static final long UNPLACED_MILLIS = 10_000;

  private final boolean pending;
  private final Set<NodeId> running = new HashSet<>();
  private final Map<NodeId, Long> notBefore = new HashMap<>();
  private final Set<NodeId> exchanged = new HashSet<>(); // since this incarnation began
  private ReplicaSet replicaSet;
  private long incarnation;
  private long wantedMillis;
  private final Map<NodeId, HandedOff> handedOff = new HashMap<>();
  private long quorumMillis; // when a quorum had all of it
  private boolean placed = true;
  private boolean tooOld;

  /**
   * @param pending whether the node is to become an owner; else the replica is retiring
   */
  NonOwnerReplica(ReplicaSet replicaSet, boolean pending, long nowMillis) {
    this.replicaSet = replicaSet;
    this.pending = pending;
    this.wantedMillis = nowMillis;
    this.quorumMillis = nowMillis;
  }

  boolean isPending() {
    return pending;
  }

  /** Learns of a replica set; keeps the newest. */
  void learn(ReplicaSet newest) {
    replicaSet = newest.epoch() > replicaSet.epoch() ? newest : replicaSet;
  }

  /** Notes that the node is still to become an owner. */
  void wanted(long nowMillis) {
    wantedMillis = nowMillis;
  }

  /**
   * Keeps a pending replica while an owner is unreachable: the range cannot change then, and nobody
   * asks for the replica.
   */
  void waits(long nowMillis, Predicate<NodeId> reachable) {
    if (pending && placed && !replicaSet.owners().stream().allMatch(reachable)) {
      wanted(nowMillis);
    }
  }

  /** Notes whether the ring wants the range on this node. */
  void placedHere(boolean here) {
    placed = here;
  }

  /** Notes the present incarnation. A new one is empty, and is filled from the start. */
  void incarnationIs(long newest) {
    if (newest != incarnation) {
      incarnation = newest;
      exchanged.clear();
    }
  }

  /** Takes the owners to exchange with now; these exchanges then count as running. */
  List<NodeId> begin(long nowMillis, Predicate<NodeId> reachable) {
    List<NodeId> peers = new ArrayList<>();
    for (NodeId owner : inTurn()) {
      boolean due =
          nowMillis >= notBefore.getOrDefault(owner, Long.MIN_VALUE) && !isDoneWith(owner);
      boolean one = isOneEnough() && !running.isEmpty();
      if (due && !one && reachable.test(owner) && running.add(owner)) {
        peers.add(owner);
      }
    }
    return peers;
  }

  /**
   * Whether one exchange at a time is enough: for a retiring replica, as the owners compare with
   * each other anyway, and for an empty one, since several would send it the same.
   */
  private boolean isOneEnough() {
    return !pending || exchanged.isEmpty();
  }

  /** Owners, rotated by range, so that the same one does not fill all. */
  private List<NodeId> inTurn() {
    List<NodeId> owners = new ArrayList<>(replicaSet.owners());
    Collections.rotate(owners, -(replicaSet.range() % owners.size()));
    return owners;
  }

  /**
   * Takes the result of an exchange.
   *
   * @param exchangedIncarnation of this replica, or {@link #ANY_INCARNATION}; 0 for a broken
   *     exchange
   * @param peerEpoch that the owner knew
   * @param peerCaughtUp whether the owner's replica had caught up
   */
  void ended(
      NodeId peer, long exchangedIncarnation, int peerEpoch, boolean peerCaughtUp, long nowMillis) {
    running.remove(peer);
    boolean complete =
        exchangedIncarnation != 0
            && (exchangedIncarnation == incarnation || exchangedIncarnation == ANY_INCARNATION);
    notBefore.put(peer, nowMillis + (complete && pending ? REFRESH_MILLIS : PAUSE_MILLIS));
    if (complete) {
      boolean before = isWithAQuorum();
      exchanged.add(peer);
      handedOff.put(peer, new HandedOff(peerEpoch, peerCaughtUp));
      quorumMillis = before ? quorumMillis : nowMillis;
    }
  }

  private boolean isHandedOffTo(NodeId owner) {
    HandedOff last = handedOff.get(owner);
    return !pending && last != null && last.epoch() == replicaSet.epoch();
  }

  /**
   * Whether an owner needs nothing more. One that is catching up may still need this replica:
   * {@link aitta.server.eventual.antientropy}.
   */
  private boolean isDoneWith(NodeId owner) {
    return isHandedOffTo(owner) && handedOff.get(owner).caughtUp();
  }

  /**
   * Notes that this replica missed tombstone garbage collections: a retiring one is of no use then.
   */
  void tooOld() {
    tooOld |= !pending;
  }

  /**
   * Whether a pending replica has every write that a quorum had acknowledged when it was started.
   */
  boolean isFilled() {
    long of = exchanged.stream().filter(replicaSet::isOwner).count();
    return pending && of >= replicaSet.n() - replicaSet.n() / 2;
  }

  /**
   * Whether the replica counts as being filled. One that has all of the reachable owners only waits
   * for the others, and does not.
   */
  boolean isBeingFilled(Predicate<NodeId> reachable) {
    return pending
        && !isFilled()
        && replicaSet.owners().stream()
            .anyMatch(owner -> !exchanged.contains(owner) && reachable.test(owner));
  }

  /**
   * Whether the replica can be dropped.
   *
   * @param reachable tells which owners can be reached; others are not waited for once a quorum can
   *     be reached and has all of it
   */
  boolean isOver(long nowMillis, Predicate<NodeId> reachable) {
    long patience = placed ? UNWANTED_MILLIS : UNPLACED_MILLIS;
    return pending
        ? nowMillis - wantedMillis > patience
        : tooOld || isHandedOff(nowMillis, reachable);
  }

  private boolean isHandedOff(long nowMillis, Predicate<NodeId> reachable) {
    List<NodeId> there = replicaSet.owners().stream().filter(reachable).toList();
    boolean last =
        nowMillis - quorumMillis > LAST_OWNER_MILLIS
            || isQuorum(there.size()) && there.stream().allMatch(this::isDoneWith);
    return last && isWithAQuorum();
  }

  private boolean isWithAQuorum() {
    return isQuorum(replicaSet.owners().stream().filter(this::isHandedOffTo).count());
  }

  private boolean isQuorum(long owners) {
    return owners > replicaSet.n() / 2;
  }
}
