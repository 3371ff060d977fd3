package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.support.clock.NodeClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Provides the wall-clock time on which a majority of nodes agrees, which is the median of their
 * clocks. A minority of wrong clocks has no effect on it, even if it includes this node's clock.
 *
 * <p>A peer sends a reading of its clock in the handshake, which precedes its first Raft message,
 * and in each status report. In between, the reading advances with this node's monotonic clock.
 * This class is thread-safe.
 */
public final class ClusterClock {
  /** The longest time for which a clock that has jumped waits for newer readings of the others. */
  private static final long SETTLE_MILLIS = 5_000;

  /** A peer that has been silent for longer does not count in {@link NodeClock#millis}. */
  private static final long SILENT_MILLIS = 60_000;

  private static final long NEVER = Long.MIN_VALUE;

  /**
   * The latest reading of one node's wall clock. The times refer to this node's monotonic clock.
   *
   * @param aheadMillis the wall clock minus the monotonic clock
   * @param jumpedAtMillis when a reading last disagreed with the previous one, or {@link #NEVER}
   */
  private record Reading(long aheadMillis, long takenAtMillis, long jumpedAtMillis) {
    Reading followedBy(Reading next) {
      boolean hasJumped = Math.abs(next.aheadMillis - aheadMillis) > NodeClock.AGREEMENT_MILLIS;
      return new Reading(
          next.aheadMillis, next.takenAtMillis, hasJumped ? next.takenAtMillis : jumpedAtMillis);
    }
  }

  private final NodeId self;
  private final NodeClock clock;
  private final Map<NodeId, Reading> readings = new ConcurrentHashMap<>();

  public ClusterClock(NodeId self, NodeClock clock) {
    this.self = self;
    this.clock = clock;
  }

  /** Reads this node's own wall clock, in epoch milliseconds. */
  public long ownMillis() {
    long millis = clock.ownMillis();
    record(self, millis);
    return millis;
  }

  /**
   * Records a reading of a peer's wall clock.
   *
   * @param wallMillis epoch milliseconds, or 0 if the message had no reading
   * @param lateMillis the estimated delay of the message. A delayed reading is used only if there
   *     is no other
   */
  public void received(NodeId peer, long wallMillis, long lateMillis) {
    if (wallMillis != 0
        && (lateMillis <= NodeClock.AGREEMENT_MILLIS || !readings.containsKey(peer))) {
      record(peer, wallMillis);
      publish();
    }
  }

  private void record(NodeId node, long wallMillis) {
    long now = monotonicMillis();
    readings.merge(node, new Reading(wallMillis - now, now, NEVER), Reading::followedBy);
  }

  /** Lets the node's clock follow the peers that are in contact with this node. */
  private synchronized void publish() {
    long now = monotonicMillis();
    List<Reading> recent =
        readings.entrySet().stream()
            .filter(entry -> !entry.getKey().equals(self))
            .map(Map.Entry::getValue)
            .filter(reading -> now - reading.takenAtMillis() <= SILENT_MILLIS)
            .toList();
    clock.follow(recent.stream().mapToLong(Reading::aheadMillis).toArray(), now + SILENT_MILLIS);
  }

  /** Returns the time on which the nodes that are in contact with this node agree. */
  public long millis() {
    return clock.millis();
  }

  /**
   * Returns the time on which the given nodes agree, for a caller that cannot take it back.
   *
   * <p>A clock that has just jumped counts as showing the expected time until the other clocks have
   * been read again. Otherwise, if A's clock is corrected and B's goes wrong a moment later, the
   * outdated reading of A would form a majority with B.
   *
   * @param expectedMillis the time that the caller expects from earlier results. It also decides
   *     between the two middle clocks of an even number
   */
  public long millis(Collection<NodeId> nodes, long expectedMillis) {
    long own = ownMillis();
    long now = monotonicMillis();
    List<Reading> known = new ArrayList<>(nodes.size());
    long settledUntil = Long.MAX_VALUE;
    for (NodeId node : nodes) {
      Reading reading = readings.get(node);
      if (reading != null) {
        known.add(reading);
        settledUntil =
            Math.min(settledUntil, Math.max(reading.takenAtMillis(), now - SETTLE_MILLIS));
      }
    }
    long[] times = new long[known.size()];
    for (int i = 0; i < times.length; i++) {
      Reading reading = known.get(i);
      boolean isSettled = reading.jumpedAtMillis() <= settledUntil;
      times[i] = isSettled ? now + reading.aheadMillis() : expectedMillis;
    }
    return median(times, expectedMillis, own);
  }

  /** Prefers this node's clock if it agrees with the median, because it is read without delay. */
  private static long median(long[] times, long expected, long own) {
    if (times.length == 0) {
      return own;
    }
    Arrays.sort(times);
    long low = times[(times.length - 1) / 2];
    long high = times[times.length / 2];
    long median = expected - low <= high - expected ? low : high;
    return Math.abs(own - median) <= NodeClock.AGREEMENT_MILLIS ? own : median;
  }

  private long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos());
  }
}
