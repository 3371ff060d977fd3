package aitta.server.strong.execution;

import aitta.server.support.clock.NodeClock;
import java.util.concurrent.TimeUnit;

/**
 * Provides the timestamps of Raft entries, in milliseconds since 1970. It follows the leader's wall
 * clock, but continues from the last committed entry if that clock is behind. A lock that has
 * expired under one leader therefore stays expired under the next.
 */
public final class EntryClock {
  private final NodeClock clock;
  private long lastMillis;
  private long lastNanos;

  public EntryClock(NodeClock clock) {
    this.clock = clock;
  }

  public long millis() {
    long passed = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - lastNanos);
    return Math.max(clock.millis(), lastMillis + passed);
  }

  /** Advances the clock to at least the timestamp of a committed entry. */
  public void committed(long millis) {
    if (millis > lastMillis) {
      lastMillis = millis;
      lastNanos = clock.nanos();
    }
  }
}
