package aitta.cli.admin;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Amounts;
import aitta.cli.output.Columns;
import aitta.cli.output.Report;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code aitta status}: shows the nodes, the transfers between them, and the alerts. */
@Command(name = "status", description = "Show the nodes, data transfers and problems.")
public final class StatusCommand extends ClientSubcommand {
  @Override
  protected int run(AittaClient client) {
    ClusterReport report = client.cluster().status();
    if (!isForPeople()) {
      printTable(nodes(report, false));
      return ExitCodes.OK;
    }
    printf(
        "As %s sees it: %d replicas%s, %d ranges, ring version %d.%n%n",
        report.node(), report.replicas(), regions(report), report.ranges(), report.ringVersion());
    printTable(nodes(report, true));
    if (!report.transfers().isEmpty()) {
      console().out().println();
      printTable(transfers(report));
    }
    report.alerts().forEach(one -> printf("%n%s: %s%n", one.severity(), one.message()));
    printUpgrade(report.upgrade());
    return ExitCodes.OK;
  }

  private static String regions(ClusterReport report) {
    return report.plan() != null && report.plan().contains("=") ? " (" + report.plan() + ")" : "";
  }

  private void printUpgrade(ClusterReport.@Nullable Upgrade upgrade) {
    if (upgrade != null && upgrade.level() < upgrade.newestLevel()) {
      printf(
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

  static @Nullable Object size(@Nullable Long bytes, boolean forPeople) {
    return bytes != null && forPeople ? Amounts.bytes(bytes) : bytes;
  }

  private static boolean hasSlowDisk(ClusterReport report, ClusterReport.Node node) {
    return report.alerts().stream()
        .anyMatch(alert -> Alert.DISK_SLOW.equals(alert.kind()) && node.id().equals(alert.node()));
  }

  private static Report nodes(ClusterReport report, boolean forPeople) {
    return new Columns<>(report.nodes())
        .add("NODE", node -> node.id())
        .add("STATUS", node -> node.status().name().toLowerCase(Locale.ROOT))
        .add("ZONE", node -> node.zone())
        .add("WEIGHT", node -> node.weight())
        .add("RANGES", node -> node.rangesOwned())
        .add("KEYS", node -> node.keys())
        .add("SIZE", node -> size(node.bytes(), forPeople))
        .add("HINTS", node -> forPeople ? hints(node) : node.hintsHeld())
        .add("CATCHING-UP", node -> node.catchingUp())
        .add("DISK", node -> node.diskFull() ? "full" : hasSlowDisk(report, node) ? "slow" : "ok")
        .add("HTTP", node -> node.http())
        .add("VERSION", node -> node.version())
        .add("COMMIT", node -> node.commit())
        .add("USED", node -> size(node.usedBytes(), forPeople))
        .add("FREE", node -> size(node.freeBytes(), forPeople))
        .add("REGION", node -> node.region())
        .add("LAST-SCRUB", node -> node.lastScrub())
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
