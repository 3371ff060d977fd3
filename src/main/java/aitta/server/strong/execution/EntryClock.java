package aitta.server.strong.execution;

import aitta.core.model.NodeId;
import aitta.core.strong.row.LogTime;
import aitta.core.strong.row.Rows;
import aitta.server.cluster.peer.ClusterClock;
import aitta.server.support.clock.NodeClock;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Provides the {@linkplain LogTime log time} of one range. It follows the wall-clock time on which
 * the range's owners agree. If that time is set back, the log time continues at the pace of the
 * monotonic clock, and the difference becomes its offset. A lock that has expired under one leader
 * therefore stays expired under the next.
 */
public final class EntryClock {
  /**
   * The offset changes only in steps larger than this, so that the reported expiry time of a key
   * does not vary with the small differences between clocks.
   */
  private static final long MIN_STEP_MILLIS = 1_000;

  private final NodeClock clock;
  private final ClusterClock cluster;
  private long lastMillis; // the latest log time that was committed or returned
  private long lastNanos; // the monotonic clock at that log time
  private long offsetMillis;
  private boolean isLastOwn; // whether lastMillis was returned by this object

  public EntryClock(NodeClock clock, ClusterClock cluster) {
    this.clock = clock;
    this.cluster = cluster;
    this.lastNanos = clock.nanos();
  }

  /**
   * Returns the current time. Only the leader may call this method.
   *
   * @param committed the rows after all committed entries
   */
  public LogTime now(Collection<NodeId> owners, Rows committed) {
    LogTime recorded = isLastOwn ? null : LogTime.recordedIn(committed);
    if (recorded != null) {
      offsetMillis = recorded.offsetMillis();
    }
    long passed = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - lastNanos);
    long wall = cluster.millis(owners, lastMillis + passed - offsetMillis);
    long millis = Math.max(lastMillis + passed, wall);
    if (recorded != null && canResumeFrom(recorded, wall)) {
      millis = Math.max(millis, wall + offsetMillis);
    }
    long measured = millis - wall;
    if (measured <= NodeClock.AGREEMENT_MILLIS) {
      offsetMillis = 0;
    } else if (Math.abs(measured - offsetMillis) > MIN_STEP_MILLIS) {
      offsetMillis = measured;
    }
    // Whole milliseconds are added, so that frequent calls do not lose the fractions. They are
    // dropped if the time jumps, so that the log does not get ahead of the wall clock.
    boolean isContinued = millis == lastMillis + passed && millis != wall;
    lastNanos = isContinued ? lastNanos + TimeUnit.MILLISECONDS.toNanos(passed) : clock.nanos();
    lastMillis = millis;
    isLastOwn = true;
    return new LogTime(millis, offsetMillis);
  }

  /**
   * Returns whether the recorded offset shows how much time has passed since the last entry. The
   * monotonic clock misses the part of that time during which this node was down.
   *
   * <p>The offset is outdated if a leader of release 1.0.0 has written entries since. It is also
   * ignored once the wall clock has reached the last entry. That clock may have been behind and
   * then corrected, and its jump must not count as elapsed time.
   */
  private boolean canResumeFrom(LogTime recorded, long wallMillis) {
    return recorded.millis() == lastMillis && wallMillis < lastMillis - MIN_STEP_MILLIS;
  }

  /** Advances the clock to at least the timestamp of a committed entry. */
  public void committed(long millis) {
    if (millis > lastMillis) {
      lastMillis = millis;
      lastNanos = clock.nanos();
      isLastOwn = false;
    }
  }
}
