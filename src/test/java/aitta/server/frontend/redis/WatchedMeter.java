package aitta.server.frontend.redis;

import aitta.core.strong.row.Meter;
import aitta.server.strong.execution.ExecutionResources;
import java.time.Duration;

/**
 * A meter for one request, which records the most that was allocated between two of its checks. Its
 * clock advances by one millisecond per check, so its time limit does not depend on the machine.
 */
public final class WatchedMeter implements Meter.Gauge {
  private final Meter meter;
  private long checks;
  private long allocatedAtCheck;
  private long mostBetweenChecks;

  /** Begins a request that is refused beyond that much memory or that many checks. */
  public WatchedMeter(long maxBytes, long maxChecks) {
    Meter.Limits limits = new Meter.Limits(maxBytes, Duration.ofMillis(maxChecks), false);
    meter = new Meter(this, limits, bytes -> true);
    allocatedAtCheck = allocatedBytes();
    meter.begin(Duration.ZERO);
  }

  public Meter meter() {
    return meter;
  }

  @Override
  public long allocatedBytes() {
    return ExecutionResources.JVM.allocatedBytes();
  }

  @Override
  public long nanos() {
    long allocated = allocatedBytes();
    mostBetweenChecks = Math.max(mostBetweenChecks, allocated - allocatedAtCheck);
    allocatedAtCheck = allocated;
    return Duration.ofMillis(checks++).toNanos();
  }

  /**
   * Returns the largest allocation between two checks in bytes, counting the present as a check.
   */
  public long mostBetweenChecks() {
    return Math.max(mostBetweenChecks, allocatedBytes() - allocatedAtCheck);
  }
}
