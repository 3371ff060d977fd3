package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Amounts;
import aitta.cli.output.OutputFormat;
import aitta.cli.output.Printer;
import aitta.cli.output.Report;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code aitta status}: shows the nodes, the transfers between them, and the alerts. */
@Command(name = "status", description = "Show the nodes, data transfers and problems.")
public final class StatusCommand extends ClientSubcommand {
  @Override
  protected int run(AittaClient client) {
    ClusterReport report = client.cluster().status();
    OutputFormat format = format(OutputFormat.TABLE);
    Printer printer = printer(OutputFormat.TABLE);
    if (format == OutputFormat.TABLE) {
      console()
          .out()
          .printf(
              "As %s sees it: %d replicas%s, %d ranges, ring version %d.%n%n",
              report.node(),
              report.replicas(),
              regions(report),
              report.ranges(),
              report.ringVersion());
    }
    printer.print(nodes(report, format == OutputFormat.TABLE));
    if (format == OutputFormat.TABLE && !report.transfers().isEmpty()) {
      console().out().println();
      printer.print(transfers(report));
    }
    if (format == OutputFormat.TABLE) {
      report
          .alerts()
          .forEach(one -> console().out().printf("%n%s: %s%n", one.severity(), one.message()));
      printUpgrade(report.upgrade());
    }
    return ExitCodes.OK;
  }

  private static String regions(ClusterReport report) {
    return report.plan() != null && report.plan().contains("=") ? " (" + report.plan() + ")" : "";
  }

  private void printUpgrade(ClusterReport.Upgrade upgrade) {
    if (upgrade != null && upgrade.level() < upgrade.newestLevel()) {
      console()
          .out()
          .printf(
              "%nThe upgrade from feature level %d to %d can still be rolled back.%n%s.%n",
              upgrade.level(),
              upgrade.newestLevel(),
              upgrade.waitingFor().isEmpty()
                  ? "To make it permanent, run 'aitta finalize'"
                  : "Before you can finalize it, start or upgrade "
                      + String.join(", ", upgrade.waitingFor()));
    }
  }

  /**
   * Formats the number of hints (writes stored for another node) that this node holds, by target
   * node, such as "500 for n3, 2 for n4".
   */
  private static String hints(ClusterReport.Node node) {
    return node.hintsHeld() == 0
        ? "0"
        : node.hintsFor().entrySet().stream()
            .filter(hints -> hints.getValue() > 0)
            .map(hints -> hints.getValue() + " for " + hints.getKey())
            .collect(Collectors.joining(", "));
  }

  static Object size(Long bytes, boolean forPeople) {
    return bytes != null && forPeople ? Amounts.bytes(bytes) : bytes;
  }

  private static boolean hasSlowDisk(ClusterReport report, ClusterReport.Node node) {
    return report.alerts().stream()
        .anyMatch(alert -> Alert.DISK_SLOW.equals(alert.kind()) && node.id().equals(alert.node()));
  }

  private static Report nodes(ClusterReport report, boolean forPeople) {
    List<List<String>> rows =
        report.nodes().stream()
            .map(
                node ->
                    row(
                        node.id(),
                        node.status().name().toLowerCase(Locale.ROOT),
                        node.zone(),
                        node.weight(),
                        node.rangesOwned(),
                        node.keys(),
                        size(node.bytes(), forPeople),
                        forPeople ? hints(node) : node.hintsHeld(),
                        node.catchingUp(),
                        node.diskFull() ? "full" : hasSlowDisk(report, node) ? "slow" : "ok",
                        node.http(),
                        node.version(),
                        node.commit(),
                        size(node.usedBytes(), forPeople),
                        size(node.freeBytes(), forPeople),
                        node.region(),
                        node.lastScrub()))
            .toList();
    return new Report(
        List.of(
            "NODE",
            "STATUS",
            "ZONE",
            "WEIGHT",
            "RANGES",
            "KEYS",
            "SIZE",
            "HINTS",
            "CATCHING-UP",
            "DISK",
            "HTTP",
            "VERSION",
            "COMMIT",
            "USED",
            "FREE",
            "REGION",
            "LAST-SCRUB"),
        rows,
        report);
  }

  private static Report transfers(ClusterReport report) {
    List<List<String>> rows =
        report.transfers().stream()
            .map(
                transfer ->
                    row(
                        transfer.range(),
                        transfer.from(),
                        transfer.to(),
                        Amounts.bytes(transfer.bytesDone()),
                        Amounts.bytes(transfer.bytesTotal()),
                        Amounts.bytes(transfer.bytesPerSecond()) + "/s",
                        transfer.etaSeconds() == null
                            ? null
                            : Amounts.time(Duration.ofSeconds(transfer.etaSeconds()))))
            .toList();
    return new Report(
        List.of("RANGE", "FROM", "TO", "DONE", "OF", "RATE", "LEFT"), rows, report.transfers());
  }
}
