package aitta.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ScaleTest {
  @Test
  void ringPlacementStaysCloseToOptimalWithThirtyNodes() {
    RingStatistics statistics = RingStatistics.of(30, 1024);
    assertThat(statistics.fullest()).isBetween(1.0, 1.06);
    assertThat(statistics.moved() / statistics.leastMoved()).isLessThan(2);
    assertThat(statistics.fallbackSkew()).isBetween(1.0, 3.0);
  }

  @Test
  void hedgedReadsCutTailLatencyWithFewExtraRequests() {
    ReadLatency unhedged = ReadLatency.of(20_000, 2, false);
    ReadLatency hedged = ReadLatency.of(20_000, 2, true);
    assertThat(hedged.millisOf(0.999)).isLessThan(unhedged.millisOf(0.999) / 3);
    assertThat(hedged.asked()).isBetween(2.0, 2.2);
  }

  @Test
  void aPlotHasALineForEachSeries() {
    List<double[]> points = List.of(new double[] {3, 0.5}, new double[] {1000, 20});
    String svg =
        new Plot("title", "nodes")
            .of(List.of(new Plot.Line("one", points), new Plot.Line("two", points)));
    assertThat(svg.split("<polyline", -1)).hasSize(3);
    assertThat(svg).contains("one", "two", "title").endsWith("</svg>\n");
  }
}
