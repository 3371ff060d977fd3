package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Status that a node shares with its Raft replicas without actor messages: the replicas publish
 * their state here and read the set of reachable nodes. This class is thread-safe.
 */
public final class RaftStates {
  // For each range, the newest epoch (version of the replica set) from which the local Raft log has
  // an entry.
  private final Map<Integer, Integer> settled = new ConcurrentHashMap<>();
  // By range, the newest epoch that another owner's replica has reported.
  private final Map<Integer, Integer> decided = new ConcurrentHashMap<>();
  private final Set<Integer> behind = ConcurrentHashMap.newKeySet();
  private final Set<Integer> waiting = ConcurrentHashMap.newKeySet();
  private final Set<Integer> damaged = ConcurrentHashMap.newKeySet();
  private final Set<Integer> opened = ConcurrentHashMap.newKeySet();
  private volatile Set<NodeId> reachable = Set.of();

  void reach(Set<NodeId> nodes) {
    reachable = nodes;
  }

  /** Returns the currently reachable nodes. A replica reads them when it starts or restarts. */
  Set<NodeId> reachable() {
    return reachable;
  }

  /**
   * Publishes the status of a replica.
   *
   * @param settledEpoch the newest epoch from which the replica's Raft log has an entry, which
   *     allows the node to vote on the next replica set; 0 if there is none
   * @param isWaiting whether the replica is blocked by a possible data loss
   * @param isBehind whether the replica still needs a snapshot from the leader
   */
  void note(int range, int settledEpoch, boolean isWaiting, boolean isBehind) {
    if (isBehind) {
      behind.add(range);
    } else {
      behind.remove(range);
    }
    settled.put(range, settledEpoch);
    if (isWaiting) {
      waiting.add(range);
    } else {
      waiting.remove(range);
    }
  }

  /** Records whether this node holds the only copy of a range and that copy is damaged. */
  void noteDamage(int range, boolean isDamaged) {
    if (isDamaged) {
      damaged.add(range);
    } else {
      damaged.remove(range);
    }
  }

  public boolean isDamaged(int range) {
    return damaged.contains(range);
  }

  /**
   * Returns whether the replica of a range has finished replaying its journal, successfully or not,
   * since the node started.
   */
  public boolean hasReplayed(int range) {
    return settled.containsKey(range);
  }

  /**
   * Records whether the replica of a range has successfully replayed its journal since the node
   * started.
   */
  void noteOpened(int range, boolean isOpened) {
    if (isOpened) {
      opened.add(range);
    } else {
      opened.remove(range);
    }
  }

  /** Returns the ranges whose journal replay has failed and has not succeeded since. */
  public List<Integer> failedReplays() {
    return settled.keySet().stream().filter(range -> !opened.contains(range)).sorted().toList();
  }

  /**
   * Records that another owner's Raft log has reached an epoch, which allows this node to vote on
   * that epoch.
   *
   * <p>For example, A and B agree on epoch 2, A's log enters it, and A crashes before any ring
   * records the change. B can no longer commit an entry of epoch 1 with A, but must still vote.
   * That is safe, because the vote can only choose the same owners again.
   */
  void noteDecided(int range, int epoch) {
    decided.merge(range, epoch, Math::max);
  }

  boolean isSettled(int range, int epoch) {
    return settled.getOrDefault(range, 0) >= epoch || decided.getOrDefault(range, 0) > epoch;
  }

  /**
   * Returns the number of replicas that are still catching up, among the ranges that match {@code
   * counts}.
   */
  public int behind(IntPredicate counts) {
    return (int) behind.stream().filter(counts::test).count();
  }

  /**
   * Returns the ranges whose replicas are blocked by a possible data loss, or by damage to the only
   * copy.
   */
  public int[] waiting() {
    return Stream.concat(waiting.stream(), damaged.stream())
        .distinct()
        .mapToInt(range -> range)
        .toArray();
  }
}
