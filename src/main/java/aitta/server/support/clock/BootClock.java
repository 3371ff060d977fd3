package aitta.server.support.clock;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Monotonic clock that goes on while the machine is suspended, as Linux's {@code CLOCK_BOOTTIME}
 * does. {@link System#nanoTime} stands still then: what waited in a suspended node would seem new,
 * and the node's messages late ever after. Safe for use by many threads.
 *
 * <p>Compares {@link System#nanoTime} with the wall clock at most once a millisecond, and with the
 * machine's uptime, which takes far longer to read, once the wall clock has leapt. Without an
 * uptime to read, as on other systems, it is {@link System#nanoTime} alone.
 */
public final class BootClock implements LongSupplier {
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** Uptime is given in hundredths of a second, and threads may pause between the two readings. */
  private static final long MIN_SUSPENSION_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long LEAP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long UNKNOWN = -1;

  public static final BootClock OF_THIS_MACHINE =
      new BootClock(System::nanoTime, System::currentTimeMillis, new Uptime());

  private final LongSupplier awake;
  private final LongSupplier wallMillis;
  private final LongSupplier uptime;
  private final long uptimeAtZero; // uptime when the awake clock would have been 0
  private long wallAtZero; // the same of the wall clock, in ns, as of the last uptime
  private volatile long suspendedNanos;
  private volatile long nextCheckNanos;

  /**
   * @param awake monotonic clock that may stand still during a suspension
   * @param uptime time since the machine was started, in ns; {@link #UNKNOWN} if unknown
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
      return; // another thread was first
    }
    long wall = TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong()) - before;
    if (Math.abs(wall - wallAtZero) >= LEAP_NANOS) {
      long up = uptime.getAsLong();
      long after = awake.getAsLong();
      if (up != UNKNOWN && after - before < LEAP_NANOS) { // else too little is found: look again
        wallAtZero = wall;
      }
      long suspended = up - uptimeAtZero - after;
      if (up != UNKNOWN && suspended - suspendedNanos >= MIN_SUSPENSION_NANOS) {
        suspendedNanos = suspended;
      }
    }
    nextCheckNanos = before + CHECK_NANOS;
  }

  /** Uptime of this machine, from {@code /proc/uptime}. For one thread at a time. */
  private static final class Uptime implements LongSupplier {
    private final byte[] text = new byte[64];
    private RandomAccessFile file;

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
