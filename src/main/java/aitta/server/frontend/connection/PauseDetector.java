package aitta.server.frontend.connection;

import aitta.server.support.config.TimeFactor;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Detects that this process was paused, for example by {@code SIGSTOP}, a long garbage collection
 * or a suspended machine. Input that is read right after a pause may have waited in its socket for
 * the whole pause. The selector thread calls {@link #tick}; any thread may call the other methods.
 */
final class PauseDetector {
  /** The longest time between two calls of {@link #tick} in a process that is running normally. */
  static final Duration TICK = Duration.ofMillis(100);

  /** A gap of this length between two ticks is a pause. */
  static final long PAUSE_NANOS = Duration.ofMillis(300).toNanos();

  /** A pause is long if it exceeds the default timeout of a request. */
  private static final Duration LONG_PAUSE = Duration.ofSeconds(2);

  /** The time that the selector thread is given to read the input that arrived during a pause. */
  private static final long CATCH_UP_NANOS = Duration.ofMillis(500).toNanos();

  private final LongSupplier nanos;
  private final long longPauseNanos;
  private volatile long tickNanos;
  private volatile long caughtUpNanos; // when the last pause stops being recent
  private volatile long caughtUpAfterLongNanos; // the same for the last long pause

  /**
   * Creates a detector that has seen no pause.
   *
   * @param nanos a monotonic clock that keeps running while the machine is suspended
   */
  PauseDetector(LongSupplier nanos, TimeFactor timeFactor) {
    this.nanos = nanos;
    longPauseNanos = timeFactor.dilate(LONG_PAUSE).toNanos();
    tickNanos = nanos.getAsLong();
    caughtUpNanos = tickNanos;
    caughtUpAfterLongNanos = tickNanos;
  }

  void tick() {
    long now = nanos.getAsLong();
    if (now - tickNanos >= PAUSE_NANOS) {
      caughtUpNanos = now + CATCH_UP_NANOS;
    }
    if (now - tickNanos >= longPauseNanos) {
      caughtUpAfterLongNanos = now + CATCH_UP_NANOS;
    }
    tickNanos = now; // This is written last and read first, so that no reader misses a pause.
  }

  /**
   * Returns whether the process has just resumed from a pause, even if the selector thread has not
   * run since.
   */
  boolean hasJustResumed() {
    long now = nanos.getAsLong();
    return now - tickNanos >= PAUSE_NANOS || now - caughtUpNanos < 0;
  }

  /** Like {@link #hasJustResumed}, but only for a pause that exceeded a request's timeout. */
  boolean hasJustResumedFromLongPause() {
    long now = nanos.getAsLong();
    return now - tickNanos >= longPauseNanos || now - caughtUpAfterLongNanos < 0;
  }
}
