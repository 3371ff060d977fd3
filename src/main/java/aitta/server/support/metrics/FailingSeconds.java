package aitta.server.support.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Counts the seconds in which at least one request has failed, which is the service level indicator
 * of the alert rules. Unlike a ratio of requests, it can be neither diluted by a client with many
 * successes nor inflated by a client with many retries. This class is thread-safe.
 */
public final class FailingSeconds {
  private final LongSupplier nanos;
  private final long[] counts = new long[FailureCause.values().length];
  private final long[] lastSeconds = new long[counts.length];

  /**
   * Starts counting.
   *
   * @param nanos a monotonic clock
   */
  public FailingSeconds(LongSupplier nanos) {
    this.nanos = nanos;
    Arrays.fill(lastSeconds, Long.MIN_VALUE);
  }

  /** Records that a request has failed now. */
  public synchronized void add(FailureCause cause) {
    long second = TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong());
    if (lastSeconds[cause.ordinal()] != second) {
      lastSeconds[cause.ordinal()] = second;
      counts[cause.ordinal()]++;
    }
  }

  /** Returns a series for every cause, so that Prometheus sees its first increase. */
  public synchronized CounterSnapshot collect() {
    CounterSnapshot.Builder counter =
        CounterSnapshot.builder()
            .name("aitta_failing_seconds")
            .help("Seconds in which at least one request of a client failed");
    for (FailureCause cause : FailureCause.values()) {
      Labels labels = Labels.of("cause", cause.name().toLowerCase(Locale.ROOT));
      counter.dataPoint(new CounterDataPointSnapshot(counts[cause.ordinal()], labels, null, 0));
    }
    return counter.build();
  }
}
