package aitta.server.eventual.hint;

import aitta.core.model.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counters of a node's hints. Written by its hint store, read by any thread. */
public final class HintStatistics {
  private final LongAdder stored = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final Map<NodeId, LongAdder> delivered = new ConcurrentHashMap<>();
  private final LongAdder expired = new LongAdder();
  private volatile Map<NodeId, Long> counts;
  private volatile long bytes;
  private final AtomicInteger damagedPlaces = new AtomicInteger();
  private volatile boolean hasReplayed;
  private volatile boolean hasAllEvents;

  void replayed(boolean hasSucceeded) {
    hasAllEvents |= hasSucceeded;
    hasReplayed = true;
  }

  /** Whether a replay has succeeded since the node started. */
  public boolean hasAllEvents() {
    return hasAllEvents;
  }

  /**
   * Whether the store has been through its events since the node started, or has failed at that.
   */
  public boolean hasReplayed() {
    return hasReplayed;
  }

  void stored() {
    stored.increment();
  }

  void refused() {
    refused.increment();
  }

  public void delivered(NodeId target) {
    delivered.computeIfAbsent(target, node -> new LongAdder()).increment();
  }

  void expired() {
    expired.increment();
  }

  void hold(Map<NodeId, Long> countsNow, long bytesNow) {
    bytes = bytesNow;
    counts = countsNow;
  }

  void damaged(int places) {
    damagedPlaces.accumulateAndGet(places, Math::max);
  }

  /**
   * Returns the number of hints for each target that has any; null until those on disk are counted.
   */
  public Map<NodeId, Long> counts() {
    return counts;
  }

  /** Returns the number of writes stored for unreachable owners. */
  public long storedCount() {
    return stored.sum();
  }

  /** Returns the number of refused hints, as when the store or the disk is full. */
  public long refusedCount() {
    return refused.sum();
  }

  public Map<NodeId, Long> deliveredCounts() {
    Map<NodeId, Long> counts = new TreeMap<>();
    delivered.forEach((target, count) -> counts.put(target, count.sum()));
    return counts;
  }

  /** Returns the size of all hints held. */
  public long bytes() {
    return bytes;
  }

  /** Returns the number of hints dropped past their age, as enough owners had the version. */
  public long expiredCount() {
    return expired.sum();
  }

  /** Returns the number of places in the table that could not be read. */
  public int damagedPlaces() {
    return damagedPlaces.get();
  }
}
