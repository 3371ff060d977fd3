package aitta.cli.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.jspecify.annotations.Nullable;

/** Counts operations and records their latencies. This class is not thread-safe. */
public final class LoadStatistics {
  /** The highest latency that the histograms can record. Longer latencies are capped to it. */
  static final long MAX_NANOS = 600_000_000_000L;

  /**
   * The statistics of one second of a run.
   *
   * @param atMillis the end of the interval, relative to the start of the phase
   * @param failure the kind of the last failure in the interval, or null if there was none
   */
  public record Interval(
      long atMillis,
      long operations,
      long failed,
      long p50Micros,
      long p99Micros,
      long maxMicros,
      @Nullable String failure) {}

  private final Histogram reads = new Histogram(MAX_NANOS, 3);
  private final Histogram writes = new Histogram(MAX_NANOS, 3);
  private final Histogram current = new Histogram(MAX_NANOS, 3);
  private final long[] verdicts = new long[OperationSource.Verdict.values().length];
  private final Map<String, Long> failures = new TreeMap<>();
  private final List<Interval> intervals = new ArrayList<>();
  private long operations;
  private long failedAtInterval;
  private @Nullable String lastFailure;
  private long unsent;
  private long startNanos;
  private long endNanos;

  void begin(long nowNanos) {
    startNanos = nowNanos;
    endNanos = nowNanos;
  }

  void end(long nowNanos) {
    endNanos = nowNanos;
  }

  /** Records a completed operation. A failure is counted by its kind and records no latency. */
  void done(
      boolean read, OperationSource.Verdict verdict, @Nullable String failure, long latencyNanos) {
    operations++;
    verdicts[verdict.ordinal()]++;
    if (verdict == OperationSource.Verdict.FAILED) {
      failures.merge(failure, 1L, Long::sum);
      lastFailure = failure;
    } else {
      latency(read, latencyNanos);
    }
  }

  /** Records an operation that was due but never sent. Its waiting time counts as its latency. */
  void unsent(boolean read, long waitedNanos) {
    unsent++;
    latency(read, waitedNanos);
  }

  private void latency(boolean read, long nanos) {
    long bounded = Math.max(0, Math.min(nanos, MAX_NANOS));
    (read ? reads : writes).recordValue(bounded);
    current.recordValue(bounded);
  }

  /** Returns the statistics of the current interval and starts the next one. */
  Interval interval(long nowNanos) {
    long failed = count(OperationSource.Verdict.FAILED);
    Interval ended =
        new Interval(
            (nowNanos - startNanos) / 1_000_000,
            current.getTotalCount(),
            failed - failedAtInterval,
            current.getValueAtPercentile(50) / 1000,
            current.getValueAtPercentile(99) / 1000,
            current.getMaxValue() / 1000,
            lastFailure);
    lastFailure = null;
    failedAtInterval = failed;
    current.reset();
    intervals.add(ended);
    return ended;
  }

  long operations() {
    return operations;
  }

  /** Returns the number of operations that did not fail with an error or a timeout. */
  long good() {
    return operations - count(OperationSource.Verdict.FAILED);
  }

  long unsent() {
    return unsent;
  }

  long count(OperationSource.Verdict verdict) {
    return verdicts[verdict.ordinal()];
  }

  Map<String, Long> failures() {
    return new TreeMap<>(failures);
  }

  List<Interval> intervals() {
    return List.copyOf(intervals);
  }

  /** Writes the two latency histograms, tagged "read" and "write", to an HdrHistogram log. */
  public void writeLog(HistogramLogWriter log) {
    log.outputComment("[latencies in nanoseconds]");
    log.outputLegend();
    long now = System.currentTimeMillis();
    for (Histogram histogram : List.of(reads, writes)) {
      histogram.setTag(histogram == reads ? "read" : "write");
      histogram.setStartTimeStamp(now - (long) (seconds() * 1000));
      histogram.setEndTimeStamp(now);
      log.outputIntervalHistogram(histogram);
    }
  }

  Histogram reads() {
    return reads;
  }

  Histogram writes() {
    return writes;
  }

  double seconds() {
    return (endNanos - startNanos) / 1e9;
  }
}
