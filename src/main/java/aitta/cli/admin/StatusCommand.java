package aitta.cli.admin;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Amounts;
import aitta.cli.output.Columns;
import aitta.cli.output.NarrowText;
import aitta.cli.output.Report;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code aitta status}: shows the nodes, their states and transfers, and the alerts. */
@Command(name = "status", description = "Show the nodes, data transfers and problems.")
public final class StatusCommand extends ClientSubcommand {
  @Override
  protected int run(AittaClient client) {
    ClusterReport report = client.cluster().status();
    if (!isForPeople()) {
      printTable(rawNodes(report));
      return ExitCodes.OK;
    }
    NarrowText text = new NarrowText(console().out());
    text.paragraph(
        "As %s sees it: %d replicas%s, %d ranges, ring version %d."
            .formatted(
                report.node(),
                report.replicas(),
                regions(report),
                report.ranges(),
                report.ringVersion()));
    text.table(usage(report));
    text.table(setup(report));
    if (!report.transfers().isEmpty()) {
      text.table(transfers(report));
    }
    print(text, states(report));
    report.alerts().forEach(one -> print(text, List.of(one.severity() + ": " + one.message())));
    print(text, upgrade(report.upgrade()));
    return ExitCodes.OK;
  }

  private static void print(NarrowText text, List<String> paragraphs) {
    if (!paragraphs.isEmpty()) {
      text.out().println();
      paragraphs.forEach(text::paragraph);
    }
  }

  private static String regions(ClusterReport report) {
    return report.plan() != null && report.plan().contains("=") ? " (" + report.plan() + ")" : "";
  }

  private static List<String> upgrade(ClusterReport.@Nullable Upgrade upgrade) {
    if (upgrade == null || upgrade.level() >= upgrade.newestLevel()) {
      return List.of();
    }
    return List.of(
        "The upgrade from feature level %d to %d can still be rolled back."
            .formatted(upgrade.level(), upgrade.newestLevel()),
        upgrade.waitingFor().isEmpty()
            ? "To make it permanent, run 'aitta finalize'."
            : "Before you can finalize it, start or upgrade "
                + String.join(", ", upgrade.waitingFor())
                + ".");
  }

  /** Describes the states and the hints. Nodes in the same state share a line and its duration. */
  private static List<String> states(ClusterReport report) {
    Map<String, List<String>> nodes = new LinkedHashMap<>();
    Map<String, Long> seconds = new LinkedHashMap<>();
    List<String> hints = new ArrayList<>();
    for (ClusterReport.Node node : report.nodes()) {
      for (ClusterReport.State state : node.states()) {
        String what = state.name() + " (" + state.detail() + ")";
        nodes.computeIfAbsent(what, any -> new ArrayList<>()).add(node.id());
        seconds.merge(what, state.seconds(), Math::max);
      }
      if (node.hintsHeld() > 0) {
        hints.add(node.id() + ": holds hints (" + hints(node) + ")");
      }
    }
    List<String> lines = new ArrayList<>();
    nodes.forEach((what, ids) -> {
      Duration age = Duration.ofSeconds(seconds.getOrDefault(what, 0L));
      lines.add(
          String.join(", ", ids) + ": " + what + (age.isZero() ? "" : " for " + Amounts.time(age)));
    });
    lines.addAll(hints);
    return lines;
  }

  /** Formats the hints that a node holds by target node, such as "500 for n3, 2 for n4". */
  private static String hints(ClusterReport.Node node) {
    return node.hintsFor().entrySet().stream()
        .filter(hints -> hints.getValue() > 0)
        .map(hints -> hints.getValue() + " for " + hints.getKey())
        .collect(Collectors.joining(", "));
  }

  static @Nullable Object size(@Nullable Long bytes, boolean forPeople) {
    return bytes != null && forPeople ? Amounts.bytes(bytes) : bytes;
  }

  private static boolean hasSlowDisk(ClusterReport report, ClusterReport.Node node) {
    return report.alerts().stream()
        .anyMatch(alert -> Alert.DISK_SLOW.equals(alert.kind()) && node.id().equals(alert.node()));
  }

  private static Report usage(ClusterReport report) {
    return new Columns<>(report.nodes())
        .add("NODE", node -> node.id())
        .add("STATUS", node -> node.status().name().toLowerCase(Locale.ROOT))
        .add("PHASE", node -> node.phase())
        .add("RANGES", node -> node.rangesOwned())
        .add("CATCHING-UP", node -> node.catchingUp())
        .add("KEYS", node -> node.keys())
        .add("SIZE", node -> size(node.bytes(), true))
        .add("USED", node -> size(node.usedBytes(), true))
        .add("FREE", node -> size(node.freeBytes(), true))
        .report(report);
  }

  private static Report setup(ClusterReport report) {
    return new Columns<>(report.nodes())
        .add("NODE", node -> node.id())
        .add("HTTP", node -> node.http())
        .add("ZONE", node -> node.zone())
        .add("REGION", node -> node.region())
        .add("WEIGHT", node -> node.weight())
        .add("VERSION", node -> node.version())
        .add("COMMIT", node -> node.commit())
        .add(
            "SCRUBBED",
            node -> node.lastScrub() == null ? null : node.lastScrub().replaceFirst("T.*", ""))
        .report(report);
  }

  /** Scripts rely on the order of these columns. */
  private static Report rawNodes(ClusterReport report) {
    return new Columns<>(report.nodes())
        .add("NODE", node -> node.id())
        .add("STATUS", node -> node.status().name().toLowerCase(Locale.ROOT))
        .add("ZONE", node -> node.zone())
        .add("WEIGHT", node -> node.weight())
        .add("RANGES", node -> node.rangesOwned())
        .add("KEYS", node -> node.keys())
        .add("SIZE", node -> node.bytes())
        .add("HINTS", node -> node.hintsHeld())
        .add("CATCHING-UP", node -> node.catchingUp())
        .add("DISK", node -> node.diskFull() ? "full" : hasSlowDisk(report, node) ? "slow" : "ok")
        .add("HTTP", node -> node.http())
        .add("VERSION", node -> node.version())
        .add("COMMIT", node -> node.commit())
        .add("USED", node -> node.usedBytes())
        .add("FREE", node -> node.freeBytes())
        .add("REGION", node -> node.region())
        .add("LAST-SCRUB", node -> node.lastScrub())
        .add("PHASE", node -> node.phase())
        .add(
            "STATES",
            node ->
                node.states().isEmpty()
                    ? null
                    : node.states().stream()
                        .map(ClusterReport.State::name)
                        .collect(Collectors.joining(",")))
        .report(report);
  }

  private static Report transfers(ClusterReport report) {
    return new Columns<>(report.transfers())
        .add("RANGE", one -> one.range())
        .add("FROM", one -> one.from())
        .add("TO", one -> one.to())
        .add("DONE", one -> Amounts.bytes(one.bytesDone()))
        .add("OF", one -> Amounts.bytes(one.bytesTotal()))
        .add("RATE", one -> Amounts.bytes(one.bytesPerSecond()) + "/s")
        .add(
            "LEFT",
            one ->
                one.etaSeconds() == null
                    ? null
                    : Amounts.time(Duration.ofSeconds(one.etaSeconds())))
        .report(report.transfers());
  }
}
