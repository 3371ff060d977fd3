package aitta.server.frontend.connection;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.ExecutionContexts;

/**
 * Detects that this process was paused, for example by {@code SIGSTOP}, a long garbage collection
 * or a suspended machine. Input that is read right after a pause may have waited in its socket for
 * the whole pause. This class is thread-safe.
 */
public final class PauseDetector {
  static final Duration TICK = Duration.ofMillis(100);

  /** A gap of this length between two ticks is a pause. */
  private static final long PAUSE_NANOS = Duration.ofMillis(300).toNanos();

  /** The node gets as long as a pause lasted to read the input from it, but at most this time. */
  private static final long MAX_CATCH_UP_NANOS = Duration.ofSeconds(1).toNanos();

  private record Pause(long startNanos, long endNanos) {
    boolean isRecent(long now) {
      return now - endNanos < Math.min(endNanos - startNanos, MAX_CATCH_UP_NANOS);
    }
  }

  private final LongSupplier nanos;
  private volatile long tickNanos;
  private volatile List<Pause> pauses = List.of(); // oldest first

  PauseDetector(LongSupplier nanos) {
    this.nanos = nanos;
    tickNanos = nanos.getAsLong();
  }

  /**
   * Starts a detector that runs until the actor system terminates.
   *
   * @param nanos a monotonic clock that keeps running while the machine is suspended
   */
  public static PauseDetector start(ActorSystem<?> system, LongSupplier nanos) {
    PauseDetector detector = new PauseDetector(nanos);
    // The ticks run on the scheduler's own thread, because a busy dispatcher is not a pause.
    system
        .scheduler()
        .scheduleWithFixedDelay(
            TICK, TICK, detector::tick, ExecutionContexts.fromExecutor(Runnable::run));
    return detector;
  }

  void tick() {
    long now = nanos.getAsLong();
    if (now - tickNanos >= PAUSE_NANOS) {
      pauses =
          Stream.concat(pauses.stream(), Stream.of(new Pause(tickNanos, now)))
              .filter(pause -> pause.isRecent(now))
              .toList();
    }
    tickNanos = now; // This is written last and read first, so that no reader misses a pause.
  }

  /**
   * Returns for how long input that is read now may have waited unseen, in nanoseconds: the time
   * since the start of a recent pause, or 0 if there was none.
   */
  public long unseenNanos() {
    long now = nanos.getAsLong();
    long sinceTick = now - tickNanos;
    for (Pause pause : pauses) {
      if (pause.isRecent(now)) {
        return Math.max(0, now - pause.startNanos());
      }
    }
    return sinceTick >= PAUSE_NANOS ? sinceTick : 0;
  }
}
