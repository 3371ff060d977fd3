package aitta.server.support.clock;

import aitta.core.version.HybridTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Provides a node's wall clock, monotonic clock and hybrid logical clock. This class is
 * thread-safe.
 */
public final class NodeClock {
  private final LongSupplier wallMillis;
  private final LongSupplier monotonicNanos;
  private final long maxAheadMillis;
  private final AtomicLong hybrid = new AtomicLong();
  private final AtomicLong notAdopted = new AtomicLong();

  /**
   * Creates a clock from the given time sources.
   *
   * @param maxAhead how far a timestamp may be ahead of the wall clock and still advance the hybrid
   *     clock
   */
  public NodeClock(LongSupplier wallMillis, LongSupplier monotonicNanos, Duration maxAhead) {
    this.wallMillis = wallMillis;
    this.monotonicNanos = monotonicNanos;
    this.maxAheadMillis = maxAhead.toMillis();
  }

  public static NodeClock system(Duration maxAhead) {
    return new NodeClock(System::currentTimeMillis, BootClock.OF_THIS_MACHINE, maxAhead);
  }

  /** Returns the wall-clock time in milliseconds since the Unix epoch. */
  public long millis() {
    return wallMillis.getAsLong();
  }

  /**
   * Returns monotonic time in nanoseconds, for measuring durations. It includes time during which
   * the machine was suspended.
   */
  public long nanos() {
    return monotonicNanos.getAsLong();
  }

  /**
   * Returns the highest hybrid timestamp that this node has assigned or received.
   *
   * <p>If that timestamp is ahead of the wall clock by more than the allowed skew, the wall clock
   * must have been wrong and then corrected. The hybrid clock is then reset to the wall clock's
   * time.
   */
  public long hybrid() {
    long last = hybrid.get();
    long now = millis();
    if (HybridTime.millis(last) - now > maxAheadMillis) {
      hybrid.compareAndSet(last, HybridTime.ofMillis(now));
      return hybrid.get();
    }
    return last;
  }

  /**
   * Returns the latest time, in ms since 1970, that a clock within the allowed skew can show now. A
   * later date comes from a wrong clock, so it says nothing about the age of the dated data.
   */
  public long horizonMillis() {
    return millis() + maxAheadMillis;
  }

  /**
   * Returns how far the hybrid clock is ahead of the wall clock. A large value means that some
   * node's clock is wrong.
   */
  public long aheadMillis() {
    return Math.max(0, HybridTime.millis(hybrid()) - millis());
  }

  /**
   * Returns how many timestamps have been ignored since startup because they were too far in the
   * future.
   */
  public long notAdopted() {
    return notAdopted.get();
  }

  /**
   * Advances the hybrid clock to the given timestamp. Ignores a timestamp that is older than the
   * hybrid clock, or ahead of the wall clock by more than the allowed skew.
   */
  public void observe(long timestamp) {
    if (timestamp > hybrid.get()) {
      long now = millis();
      if (HybridTime.millis(timestamp) - now > maxAheadMillis) {
        notAdopted.incrementAndGet();
      }
      hybrid.accumulateAndGet(
          timestamp, (last, received) -> HybridTime.observe(last, received, now, maxAheadMillis));
    }
  }
}
