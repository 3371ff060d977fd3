package aitta.server.support.clock;

import aitta.core.version.HybridTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Wall clock, monotonic clock and hybrid logical clock of one node. Safe for use by many threads.
 */
public final class NodeClock {
  private final LongSupplier wallMillis;
  private final LongSupplier monotonicNanos;
  private final long maxAheadMillis;
  private final AtomicLong hybrid = new AtomicLong();
  private final AtomicLong notAdopted = new AtomicLong();

  /**
   * @param maxAhead how far a timestamp may be ahead of the wall clock and still move the hybrid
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

  /** Wall clock in ms since 1970. */
  public long millis() {
    return wallMillis.getAsLong();
  }

  /** Monotonic clock in ns, for measuring durations; goes on while the machine is suspended. */
  public long nanos() {
    return monotonicNanos.getAsLong();
  }

  /**
   * Highest hybrid timestamp that this node has assigned or received. Begins anew where it is so
   * far ahead as it may not be: then the wall clock was set back, and was wrong before.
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
   * Distance of the highest timestamp ahead of the wall clock. A large one means that a clock in
   * the cluster is wrong.
   */
  public long aheadMillis() {
    return Math.max(0, HybridTime.millis(hybrid()) - millis());
  }

  /** Number of timestamps ignored because they were too far ahead, since the start. */
  public long notAdopted() {
    return notAdopted.get();
  }

  /** Moves the hybrid clock to a timestamp of this or another node, if that is later. */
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
