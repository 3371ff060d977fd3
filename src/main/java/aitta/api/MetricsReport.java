package aitta.api;

import java.util.List;

/**
 * The recent metrics history of one node, returned by {@code GET /v1/cluster/metrics}.
 *
 * @param now the node's current time, in milliseconds since the epoch
 * @param series the metric names with their labels, as in {@code /metrics}
 * @param readings the samples, oldest first. Each sample is a timestamp followed by one value per
 *     series. New series are appended, so an older sample may lack the last values.
 */
public record MetricsReport(long now, List<String> series, List<List<Double>> readings) {
  /** The number of samples that a node keeps, which covers 15 minutes. */
  public static final int MAX_READINGS = 180;

  public MetricsReport {
    series = List.copyOf(series);
    readings = List.copyOf(readings);
  }
}
