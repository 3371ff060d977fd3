package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * What a node and its logs know of each other beside their threads. Safe for use by many threads.
 */
public final class RaftStates {
  private final Map<Integer, Integer> settled = new ConcurrentHashMap<>(); // epochs, by range
  private final Map<Integer, Integer> decided = new ConcurrentHashMap<>(); // epochs, by range
  private final Set<Integer> behind = ConcurrentHashMap.newKeySet();
  private final Set<Integer> waiting = ConcurrentHashMap.newKeySet();
  private final Set<Integer> damaged = ConcurrentHashMap.newKeySet();
  private final Set<Integer> opened = ConcurrentHashMap.newKeySet();
  private volatile Set<NodeId> reachable = Set.of();

  void reach(Set<NodeId> nodes) {
    reachable = nodes;
  }

  /** Nodes that can be reached, for a log that starts, or starts again after a failure. */
  Set<NodeId> reachable() {
    return reachable;
  }

  /**
   * Notes the state of a log.
   *
   * @param settledEpoch newest epoch whose successor it may vote for; 0 for none
   * @param isWaiting whether it may have forgotten something, and nobody can tell it
   * @param isBehind whether it lacks objects that the leader has yet to give it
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

  /** Notes whether a range's single owner has found its log damaged. */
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

  /** Whether a log has been through its events since the node started, or has failed at that. */
  public boolean hasReplayed(int range) {
    return settled.containsKey(range);
  }

  /** Notes whether the table of a log has had all its events since the node started. */
  void noteOpened(int range, boolean isOpened) {
    if (isOpened) {
      opened.add(range);
    } else {
      opened.remove(range);
    }
  }

  /** Ranges whose logs have failed at their replay, and have not made up for it yet. */
  public List<Integer> failedReplays() {
    return settled.keySet().stream().filter(range -> !opened.contains(range)).sorted().toList();
  }

  /**
   * Notes an epoch that another owner's log has reached. A and B decide epoch 2, the log of A
   * begins it, and A crashes before any ring has it. B can no longer begin epoch 1 with A. It has
   * to vote all the same, and may: that can only decide the same owners again.
   */
  void noteDecided(int range, int epoch) {
    decided.merge(range, epoch, Math::max);
  }

  boolean isSettled(int range, int epoch) {
    return settled.getOrDefault(range, 0) >= epoch || decided.getOrDefault(range, 0) > epoch;
  }

  /** Number of some ranges whose logs are catching up. */
  public int behind(IntPredicate counts) {
    return (int) behind.stream().filter(counts::test).count();
  }

  /** Ranges whose logs wait to be told what they have forgotten, or to give up what is damaged. */
  public int[] waiting() {
    return Stream.concat(waiting.stream(), damaged.stream())
        .distinct()
        .mapToInt(range -> range)
        .toArray();
  }
}
