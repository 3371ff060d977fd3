package aitta.server.support.metrics;

import aitta.api.MetricsReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the last 15 minutes of the metrics that the web console plots. This class is thread-safe.
 */
public final class MetricsHistory {
  /** The time between two samples. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final List<String> PLOTTED =
      List.of(
          "aitta_http_requests_seconds_",
          "aitta_redis_commands_seconds_",
          "aitta_coordinator_hedges_total",
          "aitta_coordinator_fallbacks_total",
          "aitta_coordinator_stand_ins_total",
          "aitta_coordinator_read_repairs_total",
          "aitta_antientropy_keys_repaired_total",
          "aitta_journal_record_bytes_total",
          "aitta_journal_fsync_seconds_",
          "aitta_hint_held",
          "process_cpu_usage",
          "jvm_memory_used_bytes{area=\"heap\"");

  // Maps each series name to its index in a sample.
  private final Map<String, Integer> series = new LinkedHashMap<>();
  private final Deque<List<Double>> readings = new ArrayDeque<>();

  /**
   * Adds a sample of the plotted metrics, and drops the oldest sample if the history is full.
   *
   * @param metrics all metrics in the Prometheus text format
   */
  public synchronized void add(String metrics, long atMillis) {
    Double[] reading = new Double[1 + series.size()];
    Arrays.fill(reading, 0.0);
    reading[0] = step(atMillis, readings.isEmpty() ? 0 : readings.getLast().get(0));
    for (String line : metrics.split("\n")) {
      if (PLOTTED.stream().anyMatch(line::startsWith)) {
        int end = line.lastIndexOf(' ');
        int index = series.computeIfAbsent(line.substring(0, end), name -> series.size() + 1);
        reading = index < reading.length ? reading : Arrays.copyOf(reading, index + 1);
        reading[index] = Double.valueOf(line.substring(end + 1));
      }
    }
    readings.add(List.of(reading));
    if (readings.size() > MetricsReport.MAX_READINGS) {
      readings.remove();
    }
  }

  /**
   * Aligns a timestamp to a multiple of the interval, so that samples from several nodes can be
   * summed.
   */
  private static double step(long atMillis, double before) {
    long step = INTERVAL.toMillis();
    double next = before + step;
    return Math.abs(atMillis - next) < step ? next : Math.rint((double) atMillis / step) * step;
  }

  /** Returns the most recent {@code count} samples, oldest first. */
  public synchronized MetricsReport last(int count, long nowMillis) {
    return new MetricsReport(
        nowMillis,
        List.copyOf(series.keySet()),
        readings.stream().skip(Math.max(0, readings.size() - count)).toList());
  }
}
