package aitta.server.eventual.hint;

import aitta.core.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counters for a node's hints. The hint store updates them, and any thread may read them. */
public final class HintStatistics {
  private final LongAdder stored = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final Map<NodeId, LongAdder> delivered = new ConcurrentHashMap<>();
  private final LongAdder expired = new LongAdder();
  private volatile @Nullable Map<NodeId, Long> counts;
  private volatile long bytes;
  private final AtomicInteger damagedPlaces = new AtomicInteger();
  private volatile boolean hasReplayed;
  private volatile boolean hasAllEvents;

  void replayed(boolean hasSucceeded) {
    hasAllEvents |= hasSucceeded;
    hasReplayed = true;
  }

  /**
   * Returns whether the hint store has successfully replayed its journal since the node started.
   */
  public boolean hasAllEvents() {
    return hasAllEvents;
  }

  /**
   * Returns whether the hint store has finished a replay of its journal since the node started,
   * successfully or not.
   */
  public boolean hasReplayed() {
    return hasReplayed;
  }

  /** Counts the writes stored for unreachable owners. */
  public LongAdder stored() {
    return stored;
  }

  /**
   * Counts the hints that were refused, for example because the hint store or the disk was full.
   */
  public LongAdder refused() {
    return refused;
  }

  public void delivered(NodeId target) {
    delivered.computeIfAbsent(target, node -> new LongAdder()).increment();
  }

  /**
   * Counts the hints that were dropped because they exceeded the maximum age and enough owners had
   * their versions.
   */
  public LongAdder expired() {
    return expired;
  }

  void update(Map<NodeId, Long> countsNow, long bytesNow) {
    bytes = bytesNow;
    counts = countsNow;
  }

  void damaged(int places) {
    damagedPlaces.accumulateAndGet(places, Math::max);
  }

  /**
   * Returns the number of hints for each target that has any, or null until the hints on disk have
   * been counted at startup.
   */
  public @Nullable Map<NodeId, Long> counts() {
    return counts;
  }

  /** Returns the number of hints delivered to each target that is still a member. */
  public Map<NodeId, Long> deliveredCounts(Set<NodeId> members) {
    Map<NodeId, Long> counts = new TreeMap<>();
    delivered.forEach((target, count) -> counts.put(target, count.sum()));
    counts.keySet().retainAll(members);
    return counts;
  }

  /** Returns the total size of the stored hints, in bytes. */
  public long bytes() {
    return bytes;
  }

  /** Returns the number of unreadable rows and blocks found in the hint table. */
  public int damagedPlaces() {
    return damagedPlaces.get();
  }
}
