package aitta.simulation.runtime;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/** Runs the timers of an actor system on the {@link Timeline}. Created by Pekko. */
public final class TimelineScheduler extends AbstractScheduler {
  private final Timeline timeline;

  public TimelineScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    timeline = Timeline.of(config.getInt(Machine.TIMELINE));
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable what, ExecutionContext executor) {
    return timeline.after(delay.toNanos(), () -> executor.execute(what));
  }

  /**
   * Schedules a periodic task like Pekko's default implementation, but with less overhead per tick,
   * since a search runs millions of ticks.
   */
  @Override
  public Cancellable scheduleWithFixedDelay(
      FiniteDuration first, FiniteDuration interval, Runnable what, ExecutionContext executor) {
    return new Ticks(first.toNanos(), interval.toNanos(), () -> executor.execute(what));
  }

  private final class Ticks implements Cancellable, Runnable {
    private final long intervalNanos;
    private final Runnable what;
    private Cancellable next;

    Ticks(long firstNanos, long intervalNanos, Runnable what) {
      this.intervalNanos = intervalNanos;
      this.what = what;
      next = timeline.after(firstNanos, this);
    }

    @Override
    public void run() {
      what.run();
      if (next != null) {
        next = timeline.after(intervalNanos, this);
      }
    }

    @Override
    public boolean cancel() {
      boolean first = next != null && next.cancel();
      next = null;
      return first;
    }

    @Override
    public boolean isCancelled() {
      return next == null;
    }
  }

  /** Required by Pekko, not used by Aitta. */
  @Override
  @Deprecated
  public Cancellable schedule(
      FiniteDuration first, FiniteDuration interval, Runnable what, ExecutionContext executor) {
    return scheduleWithFixedDelay(first, interval, what, executor);
  }

  @Override
  public double maxFrequency() {
    return 1e9;
  }
}
