package aitta.scale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Computes the scalability estimates for clusters of 3 to 1000 nodes, and writes them as a Markdown
 * page with plots.
 */
public final class ScaleRun {
  private static final int[][] SIZES = {
    {3, 128}, {10, 256}, {30, 1024}, {100, 4096}, {300, 16_384}, {1000, 16_384}, {1000, 65_536}
  };
  private static final int READS = 300_000;
  private static final double REPAIR_SECONDS = 600;
  private static final double REPORT_SECONDS = 2;
  private static final double NODE_GIB = 100;
  private static final double WRITES_A_NODE = 1000;
  private static final double OUTAGE_SECONDS = 600;

  private ScaleRun() {}

  /**
   * Writes the page and its plots.
   *
   * @param args the output folder, which is created if it does not exist
   */
  public static void main(String[] args) throws IOException {
    Path folder = Files.createDirectories(Path.of(args[0]));
    RingStatistics.of(100, 1024); // Warms up the JIT compiler.
    List<RingStatistics> all = new ArrayList<>();
    for (int[] size : SIZES) {
      all.add(RingStatistics.of(size[0], size[1]));
      System.out.println(all.get(all.size() - 1));
    }
    StringBuilder page = new StringBuilder();
    ring(page, all);
    messages(page, all);
    outages(page, all);
    latency(page, folder);
    Files.writeString(folder.resolve("figures.md"), page);
    plots(folder, all);
  }

  private static void row(StringBuilder page, Object... cells) {
    page.append('|');
    for (Object cell : cells) {
      String text = cell instanceof Double d ? figure(d) : String.valueOf(cell);
      page.append(' ').append(text).append(" |");
    }
    page.append('\n');
  }

  private static String figure(double value) {
    return value >= 100
        ? String.format(Locale.ROOT, "%.0f", value)
        : value >= 10
            ? String.format(Locale.ROOT, "%.1f", value)
            : String.format(Locale.ROOT, "%.2f", value);
  }

  private static void header(StringBuilder page, String... names) {
    row(page, (Object[]) names);
    page.append("|---".repeat(names.length)).append("|\n");
  }

  private static void ring(StringBuilder page, List<RingStatistics> all) {
    page.append("## The ring, measured\n\n");
    header(
        page,
        "nodes",
        "Q",
        "placing all, ms",
        "fullest / mean",
        "target after a join, ms",
        "replicas moved",
        "divided by the least",
        "GiB moved",
        "filled after, h",
        "ring, KiB",
        "encode, ms",
        "decode, ms",
        "one replica set, ms");
    for (RingStatistics one : all) {
      double gib = one.moved() * gibPerReplica(one);
      row(
          page,
          one.nodes(),
          one.ranges(),
          one.computeMillis(),
          one.fullest(),
          one.joinMillis(),
          one.moved(),
          one.moved() / one.leastMoved(),
          gib,
          gib * 1024 / 32 / 3600,
          one.ringBytes() / 1024.0,
          one.encodeMillis(),
          one.decodeMillis(),
          one.replicaSetMillis());
    }
  }

  private static double gibPerReplica(RingStatistics one) {
    return NODE_GIB * one.nodes() / ((double) one.ranges() * RingStatistics.REPLICAS);
  }

  private static double replicas(RingStatistics one) {
    return (double) one.ranges() * RingStatistics.REPLICAS / one.nodes();
  }

  private static double reports(RingStatistics one) {
    return (one.nodes() - 1) / REPORT_SECONDS;
  }

  private static double compares(RingStatistics one) {
    return replicas(one) * (RingStatistics.REPLICAS - 1) / REPAIR_SECONDS;
  }

  private static void messages(StringBuilder page, List<RingStatistics> all) {
    page.append("\n## Messages sent by an idle node, calculated\n\n");
    header(
        page,
        "nodes",
        "Q",
        "ranges per node",
        "reports per second",
        "bytes of reports per second",
        "comparisons per second",
        "stewards per node");
    for (RingStatistics one : all) {
      row(
          page,
          one.nodes(),
          one.ranges(),
          replicas(one),
          reports(one),
          reports(one) * one.reportBytes(),
          compares(one),
          (double) one.ranges() / one.nodes());
    }
  }

  private static void outages(StringBuilder page, List<RingStatistics> all) {
    page.append("\n## One of three zones down for ten minutes, calculated\n\n");
    header(
        page,
        "nodes",
        "Q",
        "busiest fallback node / mean (measured)",
        "its hints per second",
        "its hints reach 1 GiB after, s",
        "delivered after, s");
    for (RingStatistics one : all) {
      double hints = 1.5 * WRITES_A_NODE * one.fallbackSkew();
      row(
          page,
          one.nodes(),
          one.ranges(),
          one.fallbackSkew(),
          hints,
          1024.0 * 1024 / hints,
          Math.min(1024 * 1024, OUTAGE_SECONDS * hints) / 1024 / 16);
    }
  }

  private static void latency(StringBuilder page, Path folder) throws IOException {
    page.append("\n## Reads with heavy-tailed delays, simulated; ms\n\n");
    header(page, "r of 3", "hedged", "p50", "p99", "p99.9", "p99.99", "requests per read");
    List<Plot.Line> lines = new ArrayList<>();
    for (int r = 1; r <= 2; r++) {
      for (boolean hedged : new boolean[] {false, true}) {
        ReadLatency one = ReadLatency.of(READS, r, hedged);
        row(
            page,
            r,
            hedged ? "yes" : "no",
            one.millisOf(0.5),
            one.millisOf(0.99),
            one.millisOf(0.999),
            one.millisOf(0.9999),
            one.asked());
        List<double[]> points = new ArrayList<>();
        for (double left : new double[] {0.5, 0.2, 0.1, 0.05, 0.02, 0.01, 1e-3, 1e-4, 2e-5}) {
          points.add(new double[] {1 / left, one.millisOf(1 - left)});
        }
        lines.add(new Plot.Line("r = " + r + (hedged ? ", hedged" : ""), points));
      }
    }
    String title = "Slowest of a number of reads, ms";
    Files.writeString(folder.resolve("latency.svg"), new Plot(title, "reads").of(lines));
  }

  private static Plot.Line line(
      String name, List<RingStatistics> all, ToDoubleFunction<RingStatistics> value) {
    return new Plot.Line(
        name,
        all.stream().map(one -> new double[] {one.nodes(), value.applyAsDouble(one)}).toList());
  }

  private static void plots(Path folder, List<RingStatistics> all) throws IOException {
    Files.writeString(
        folder.resolve("ring.svg"),
        new Plot("Costs of the ring, ms", "nodes (Q grows with them, see the table)")
            .of(
                List.of(
                    line("placing all ranges", all, RingStatistics::computeMillis),
                    line("target after a join", all, RingStatistics::joinMillis),
                    line("encoding", all, RingStatistics::encodeMillis),
                    line("adding one replica set", all, RingStatistics::replicaSetMillis))));
    Files.writeString(
        folder.resolve("messages.svg"),
        new Plot("Messages per second sent by an idle node", "nodes")
            .of(
                List.of(
                    line("reports", all, ScaleRun::reports),
                    line("comparisons", all, ScaleRun::compares))));
    Files.writeString(
        folder.resolve("state.svg"),
        new Plot("Size of the ring, KiB", "nodes")
            .of(List.of(line("encoded", all, one -> one.ringBytes() / 1024.0))));
  }
}
