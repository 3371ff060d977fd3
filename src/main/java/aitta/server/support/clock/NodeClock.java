package aitta.server.support.clock;

import aitta.api.Alert;
import aitta.core.version.HybridTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Provides a node's wall clock, monotonic clock and hybrid logical clock. This class is
 * thread-safe.
 */
public final class NodeClock {
  /** Clocks that differ by at most this much are considered to agree. */
  public static final long AGREEMENT_MILLIS = 250;

  private static final long ALERT_LAG_MILLIS = 10_000;

  /** The arguments of {@link #follow}, with the readings in ascending order. */
  private record PeerClocks(long[] aheadMillis, long untilMillis) {
    /** Of the two middle clocks of an even number, returns the one closer to {@code own}. */
    long medianWith(long own) {
      int half = aheadMillis.length / 2;
      return Math.max(aheadMillis[half - 1], Math.min(own, aheadMillis[aheadMillis.length - half]));
    }
  }

  private final LongSupplier wallMillis;
  private final LongSupplier monotonicNanos;
  private final boolean countsSuspension;
  private final long maxAheadMillis;
  private final AtomicLong hybrid = new AtomicLong();
  private final AtomicLong notAdopted = new AtomicLong();
  private volatile PeerClocks peers = new PeerClocks(new long[0], 0);

  /** Creates a clock whose monotonic source keeps running while the machine is suspended. */
  public NodeClock(LongSupplier wallMillis, LongSupplier monotonicNanos, Duration maxAhead) {
    this(wallMillis, monotonicNanos, true, maxAhead);
  }

  /**
   * Creates a clock from the given time sources.
   *
   * @param countsSuspension whether the monotonic source runs while the machine is suspended
   * @param maxAhead how far a timestamp may be ahead of the wall clock and still advance the hybrid
   *     clock
   */
  public NodeClock(
      LongSupplier wallMillis,
      LongSupplier monotonicNanos,
      boolean countsSuspension,
      Duration maxAhead) {
    this.countsSuspension = countsSuspension;
    this.wallMillis = wallMillis;
    this.monotonicNanos = monotonicNanos;
    this.maxAheadMillis = maxAhead.toMillis();
  }

  public static NodeClock system(Duration maxAhead) {
    BootClock boot = BootClock.OF_THIS_MACHINE;
    return new NodeClock(System::currentTimeMillis, boot, boot.countsSuspension(), maxAhead);
  }

  /**
   * Returns the wall-clock time on which most nodes agree, in milliseconds since the Unix epoch.
   * That is the median of the clocks that this node {@linkplain #follow follows} and its own.
   *
   * <p>If the monotonic clock stops during a suspension, the other nodes' clocks appear to be
   * behind afterwards. Such a machine therefore follows them only forwards.
   */
  public long millis() {
    long own = ownMillis();
    PeerClocks known = peers;
    if (known.aheadMillis().length < 2) {
      return own;
    }
    long now = TimeUnit.NANOSECONDS.toMillis(nanos());
    long median = now > known.untilMillis() ? own : now + known.medianWith(own - now);
    boolean isOutvoted =
        (countsSuspension ? Math.abs(median - own) : median - own) > AGREEMENT_MILLIS;
    return isOutvoted ? median : own;
  }

  /**
   * Returns the earliest of this node's clock and the clocks that it {@linkplain #follow follows},
   * in ms since 1970. Use this time for steps that cannot be undone if a clock is ahead.
   *
   * @param nodes the number of nodes in the cluster
   * @return empty unless the clocks of a majority of the nodes are known
   */
  public OptionalLong earliestMillis(int nodes) {
    PeerClocks known = peers;
    long now = TimeUnit.NANOSECONDS.toMillis(nanos());
    int others = now > known.untilMillis() ? 0 : known.aheadMillis().length;
    if (others + 1 <= nodes / 2) {
      return OptionalLong.empty();
    }
    long own = ownMillis();
    return OptionalLong.of(others == 0 ? own : Math.min(own, now + known.aheadMillis()[0]));
  }

  /** Reads this machine's wall clock, in milliseconds since the Unix epoch. */
  public long ownMillis() {
    return wallMillis.getAsLong();
  }

  /**
   * Sets the readings of the other nodes' clocks, which can outvote this node's clock.
   *
   * @param aheadMillis each node's wall clock minus this node's monotonic clock
   * @param untilMillis the time on the monotonic clock after which the readings are ignored
   */
  public void follow(long[] aheadMillis, long untilMillis) {
    peers = new PeerClocks(Arrays.stream(aheadMillis).sorted().toArray(), untilMillis);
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
   * Returns how far the hybrid clock or another node's clock is ahead of this machine's wall clock.
   * A large value means that some node's clock is wrong.
   */
  public long aheadMillis() {
    PeerClocks known = peers;
    long now = TimeUnit.NANOSECONDS.toMillis(nanos());
    long highest = HybridTime.millis(hybrid());
    if (now <= known.untilMillis()) {
      for (long ahead : known.aheadMillis()) {
        highest = Math.max(highest, now + ahead);
      }
    }
    return Math.max(0, highest - ownMillis());
  }

  /** Returns an alert for this node if its clock is more than 10 s behind another node's. */
  public Optional<Alert> alert(String self) {
    long lag = aheadMillis();
    String text = "The clock of %s is %d s behind another node's. Synchronize all clocks.";
    return lag > ALERT_LAG_MILLIS
        ? Optional.of(Alert.warning("clock", self, text.formatted(self, lag / 1000)))
        : Optional.empty();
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
