package aitta.server.strong.execution;

import aitta.server.support.clock.NodeClock;
import java.util.concurrent.TimeUnit;

/**
 * Time of a log's entries, ms since 1970: that of the leader's clock, but it goes on from the last
 * entry where that clock is behind. So a lock that has ended for one leader has ended for the next.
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

  /** Takes in the time of a decided entry. */
  public void decided(long millis) {
    if (millis > lastMillis) {
      lastMillis = millis;
      lastNanos = clock.nanos();
    }
  }
}
