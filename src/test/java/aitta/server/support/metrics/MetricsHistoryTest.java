package aitta.server.support.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.MetricsReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsHistoryTest {
  private final MetricsHistory history = new MetricsHistory();

  @Test
  void historyKeepsOnlyTheMetricsThatTheWebConsolePlots() {
    history.add("# HELP x\nprocess_cpu_usage 0.5\nother 1\n", 10_012);
    history.add("aitta_hint_held{target=\"n 2\"} 7\nprocess_cpu_usage 0.25\n", 14_990);
    MetricsReport all = history.last(9, 16_000);
    assertThat(all.now()).isEqualTo(16_000);
    assertThat(all.series())
        .containsExactly("process_cpu_usage", "aitta_hint_held{target=\"n 2\"}");
    assertThat(all.readings())
        .containsExactly(List.of(10_000.0, 0.5), List.of(15_000.0, 0.25, 7.0));
    assertThat(history.last(1, 16_000).readings()).hasSize(1);
  }

  @Test
  void keepsOnlyTheLastFifteenMinutes() {
    for (int i = 0; i < 200; i++) {
      history.add("process_cpu_usage 1", i * 5_000L);
    }
    List<List<Double>> readings = history.last(1000, 0).readings();
    assertThat(readings).hasSize(180);
    assertThat(readings.get(0).get(0)).isEqualTo(20 * 5_000.0);
  }
}
