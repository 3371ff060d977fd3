package aitta.server.support.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

/** Base class that builds a snapshot of metric values for one Prometheus scrape. */
public class ScrapeBuilder {
  /** Maps a metric without labels to the deprecated name under which it is also exported. */
  private static final Map<String, String> DEPRECATED_NAMES =
      Map.of(
          "aitta_coordinator_fallbacks", "aitta_coordinator_stand_ins",
          "aitta_raft_ranges_led", "aitta_log_ranges_led",
          "aitta_raft_open_requests", "aitta_log_open_requests",
          "aitta_raft_entries", "aitta_log_entries",
          "aitta_raft_requests", "aitta_log_requests");

  private final MetricSnapshots.Builder all = MetricSnapshots.builder();

  public MetricSnapshots build() {
    return all.build();
  }

  /** Adds a counter. Prometheus exposes it with the suffix {@code _total}. */
  protected final void counter(String name, String help, double value) {
    CounterDataPointSnapshot point = CounterDataPointSnapshot.builder().value(value).build();
    all.metricSnapshot(CounterSnapshot.builder().name(name).help(help).dataPoint(point).build());
    if (DEPRECATED_NAMES.containsKey(name)) {
      counter(DEPRECATED_NAMES.get(name), "Deprecated; use " + name + "_total", value);
    }
  }

  /** Adds a counter with one series per label value. */
  protected final void counters(String name, String help, String label, Map<?, Long> values) {
    CounterSnapshot.Builder counters = CounterSnapshot.builder().name(name).help(help);
    values.forEach((of, value) ->
        counters.dataPoint(
            new CounterDataPointSnapshot(value, Labels.of(label, of.toString()), null, 0)));
    all.metricSnapshot(counters.build());
  }

  protected final void gauge(String name, String help, double value) {
    GaugeDataPointSnapshot point = GaugeDataPointSnapshot.builder().value(value).build();
    all.metricSnapshot(GaugeSnapshot.builder().name(name).help(help).dataPoint(point).build());
    if (DEPRECATED_NAMES.containsKey(name)) {
      gauge(DEPRECATED_NAMES.get(name), "Deprecated; use " + name, value);
    }
  }

  protected final void gauge(String name, String help, boolean value) {
    gauge(name, help, value ? 1 : 0);
  }

  /** Adds a gauge with one series per label value. */
  protected final void gauges(String name, String help, String label, Map<?, Long> values) {
    GaugeSnapshot.Builder gauges = GaugeSnapshot.builder().name(name).help(help);
    values.forEach((of, value) ->
        gauges.dataPoint(new GaugeDataPointSnapshot(value, Labels.of(label, of.toString()), null)));
    all.metricSnapshot(gauges.build());
  }

  /** Adds a gauge with the value 1 for each distinct set of labels. */
  protected final void flags(String name, String help, Stream<Labels> series) {
    GaugeSnapshot.Builder gauges = GaugeSnapshot.builder().name(name).help(help);
    series.distinct().forEach(of -> gauges.dataPoint(new GaugeDataPointSnapshot(1, of, null)));
    all.metricSnapshot(gauges.build());
  }

  /**
   * Adds a histogram of durations, which is exposed in seconds.
   *
   * @param bounds the upper bounds of the buckets in nanoseconds
   * @param counts the count of each bucket, followed by the count of all longer durations
   */
  protected final void durationHistogram(
      String name, String help, long[] bounds, long[] counts, long sum) {
    double[] seconds = Arrays.stream(bounds).mapToDouble(nanos -> nanos / 1e9).toArray();
    double[] all = Arrays.copyOf(seconds, counts.length);
    all[bounds.length] = Double.POSITIVE_INFINITY;
    HistogramDataPointSnapshot point =
        HistogramDataPointSnapshot.builder()
            .classicHistogramBuckets(ClassicHistogramBuckets.of(all, counts))
            .sum(sum / 1e9)
            .build();
    this.all.metricSnapshot(
        HistogramSnapshot.builder().name(name).help(help).dataPoint(point).build());
  }
}
