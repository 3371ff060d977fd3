package aitta.server.support.clock;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A monotonic clock that keeps running while the machine is suspended, like Linux's {@code
 * CLOCK_BOOTTIME}. {@link System#nanoTime} stops during a suspension, so stale requests would
 * appear fresh afterwards, and peers would treat all of the node's later messages as late. This
 * class is thread-safe.
 *
 * <p>The clock compares {@link System#nanoTime} with the wall clock at most once per millisecond.
 * Only if the wall clock has jumped does it read the machine's uptime, which is much slower. On
 * systems without {@code /proc/uptime}, the clock equals {@link System#nanoTime}.
 */
public final class BootClock implements LongSupplier {
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * The shortest gap between uptime and the monotonic clock that counts as a suspension. Smaller
   * gaps are noise, because uptime has a resolution of 10 ms and a thread may pause between reading
   * the two clocks.
   */
  private static final long MIN_SUSPENSION_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long MIN_JUMP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long UNKNOWN = -1;

  public static final BootClock OF_THIS_MACHINE =
      new BootClock(System::nanoTime, System::currentTimeMillis, new Uptime());

  private final LongSupplier awake;
  private final LongSupplier wallMillis;
  private final LongSupplier uptime;
  // The uptime minus the monotonic clock when this object was created, in nanoseconds.
  private final long uptimeAtZero;
  // The wall clock minus the monotonic clock when the uptime was last read, in nanoseconds.
  private long wallAtZero;
  private volatile long suspendedNanos;
  private volatile long nextCheckNanos;

  /**
   * Creates a clock from the given time sources.
   *
   * @param awake a monotonic clock in nanoseconds that may stop during a suspension
   * @param uptime the nanoseconds since the machine booted, or {@link #UNKNOWN}
   */
  BootClock(LongSupplier awake, LongSupplier wallMillis, LongSupplier uptime) {
    this.awake = awake;
    this.wallMillis = wallMillis;
    this.uptime = uptime;
    long up = uptime.getAsLong();
    long now = awake.getAsLong();
    uptimeAtZero = up - now;
    nextCheckNanos = up == UNKNOWN ? Long.MAX_VALUE : now + CHECK_NANOS;
  }

  /** Returns whether this machine reports its uptime, without which a suspension goes unnoticed. */
  boolean countsSuspension() {
    return nextCheckNanos != Long.MAX_VALUE;
  }

  @Override
  public long getAsLong() {
    long now = awake.getAsLong();
    if (nextCheckNanos != Long.MAX_VALUE && now - nextCheckNanos >= 0) {
      check();
    }
    return now + suspendedNanos;
  }

  private synchronized void check() {
    long before = awake.getAsLong();
    if (before - nextCheckNanos < 0) {
      return; // Another thread has just done the check.
    }
    long wall = TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong()) - before;
    if (Math.abs(wall - wallAtZero) >= MIN_JUMP_NANOS) {
      long up = uptime.getAsLong();
      long after = awake.getAsLong();
      // If reading the uptime was slow, the suspension is underestimated. In that case wallAtZero
      // stays unchanged, so that the next check reads the uptime again.
      if (up != UNKNOWN && after - before < MIN_JUMP_NANOS) {
        wallAtZero = wall;
      }
      long suspended = up - uptimeAtZero - after;
      if (up != UNKNOWN && suspended - suspendedNanos >= MIN_SUSPENSION_NANOS) {
        suspendedNanos = suspended;
      }
    }
    nextCheckNanos = before + CHECK_NANOS;
  }

  /** Reads the machine's uptime from {@code /proc/uptime}. Not thread-safe. */
  private static final class Uptime implements LongSupplier {
    private final byte[] text = new byte[64];
    private @Nullable RandomAccessFile file;

    @Override
    public long getAsLong() {
      try {
        if (file == null) {
          file = new RandomAccessFile("/proc/uptime", "r");
        }
        file.seek(0);
        int length = file.read(text);
        String seconds = new String(text, 0, length, StandardCharsets.US_ASCII).split(" ")[0];
        return (long) (Double.parseDouble(seconds) * TimeUnit.SECONDS.toNanos(1));
      } catch (IOException | RuntimeException notOnThisSystem) {
        return UNKNOWN;
      }
    }
  }
}
