package aitta.server.strong.replica;

import aitta.core.fairness.ShareStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counters for the Raft replicas of a node. This class is thread-safe. */
public final class RaftStatistics {
  private record Load(int open, int deferredTenants, boolean isLeader) {}

  // The load of each range of which this node is the last known leader.
  private final Map<Integer, Load> led = new ConcurrentHashMap<>();
  private final Map<Integer, ShareStatistics> blockedCommands = new ConcurrentHashMap<>();
  private final LongAdder committed = new LongAdder();
  private final LongAdder executed = new LongAdder();
  private final LongAdder overShare = new LongAdder();

  /** Records that this node leads a range, and the number of requests pending there. */
  void leads(int range, int open, int deferredTenants) {
    led.put(range, new Load(open, deferredTenants, true));
  }

  /** Records that a range has no known leader. Requests that are queued here still count. */
  void lostLeader(int range) {
    led.computeIfPresent(
        range, (any, load) -> new Load(load.open(), load.deferredTenants(), false));
  }

  void stoppedLeading(int range) {
    led.remove(range);
  }

  ShareStatistics blockedCommands(int range) {
    return blockedCommands.computeIfAbsent(range, any -> new ShareStatistics());
  }

  /** Returns the statistics of the blocked commands, with the use of the fullest range. */
  public ShareStatistics blockedCommands() {
    return ShareStatistics.summaryOf(blockedCommands.values());
  }

  void committed(int entries) {
    committed.add(entries);
  }

  public void executed(int requests) {
    executed.add(requests);
  }

  void refusedOverShare() {
    overShare.increment();
  }

  /** Returns the number of ranges that this node leads. */
  public long ledCount() {
    return led.values().stream().filter(Load::isLeader).count();
  }

  /** Returns the ranges that this node leads, or has led and knows no successor for. */
  public Set<Integer> led() {
    return Set.copyOf(led.keySet());
  }

  /** Returns the number of pending requests across all ranges that this node leads. */
  public long openCount() {
    return led.values().stream().mapToLong(Load::open).sum();
  }

  /** Returns how many tenants have long requests deferred, counted once for each range. */
  public long deferredTenants() {
    return led.values().stream().mapToLong(Load::deferredTenants).sum();
  }

  /** Returns the number of long requests that have timed out while they were deferred. */
  public long overShareCount() {
    return overShare.sum();
  }

  /** Returns the number of entries that this node's replicas have seen committed since startup. */
  public long committedCount() {
    return committed.sum();
  }

  /** Returns the number of requests that this node has executed as a leader since startup. */
  public long executedCount() {
    return executed.sum();
  }
}
