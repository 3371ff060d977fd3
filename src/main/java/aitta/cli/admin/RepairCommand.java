package aitta.cli.admin;

import aitta.api.ClusterReport.Status;
import aitta.api.LossReport;
import aitta.api.RepairReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.option.WaitOptions;
import aitta.cli.output.Columns;
import aitta.cli.output.ProgressBar;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code aitta repair}: makes owners compare and repair their replicas. */
@Command(
    name = "repair",
    description = {
      "Run an anti-entropy repair now.",
      "The owners of each range compare their replicas and exchange missing data. The"
          + " command then shows the state of the ranges. Unreachable owners are skipped and"
          + " listed under WAITING-FOR.",
      "Exit code 6 means that --wait expired and the repair continues in the background, or"
          + " that --accept-loss got no response from a node, or accepted nothing although"
          + " replicas are catching up."
    })
public final class RepairCommand extends ClientSubcommand {
  @Option(
      names = "--range",
      paramLabel = "N",
      description = "Repair only this range (default: all).")
  private @Nullable Integer range;

  @Option(names = "--status", description = "Only show the state of the ranges.")
  private boolean statusOnly;

  @Option(
      names = "--accept-loss",
      description =
          "Unblock key ranges that are unavailable because too many of their replicas have lost"
              + " data. The ranges resume with the data on the reachable nodes; any other"
              + " writes are lost permanently. Applies to all blocked ranges unless --range is"
              + " given, and then also ends the alerts about rolled-back disks. Use --dry-run to"
              + " list the ranges first.")
  private boolean acceptLoss;

  @Option(
      names = "--dry-run",
      description = "Only show the ranges that --accept-loss would affect.")
  private boolean dryRun;

  @Mixin private WaitOptions waiting;
  @Mixin private ProgressOptions progress;

  @Override
  protected int run(AittaClient client) throws InterruptedException {
    if (statusOnly && acceptLoss) {
      throw usageError("--status changes nothing, so it cannot be used with --accept-loss");
    }
    if (dryRun) {
      if (!acceptLoss) {
        throw usageError("--dry-run requires --accept-loss");
      }
      print(client.cluster().lostRanges());
      return ExitCodes.OK;
    }
    RepairReport before = client.cluster().repairs();
    if (statusOnly) {
      if (range != null && wanted(before).isEmpty()) {
        throw usageError("there is no range " + range + "; 'aitta ring' lists the ranges");
      }
      print(before);
      return ExitCodes.OK;
    }
    if (acceptLoss) {
      LossReport loss = client.cluster().acceptLoss(range);
      printLossReport(loss);
      if (!loss.silent().isEmpty()) {
        return ExitCodes.UNAVAILABLE;
      } else if (loss.accepted() == 0 && range == null && isCatchingUp(client)) {
        printNotice(
            "replicas are still catching up, but other owners may have their data. Wait for"
                + " them, start or remove any unreachable node, or accept a loss with --range");
        return ExitCodes.UNAVAILABLE;
      }
    } else {
      client.cluster().repair(range);
    }
    if (!waiting.isWanted()) {
      return ExitCodes.OK;
    }
    ProgressBar bar = progress.bar(console(), "repair", "ranges");
    Map<Integer, String> earlier = new HashMap<>();
    wanted(before).forEach(one -> earlier.put(one.range(), one.lastRun()));
    client.cluster().ring().ranges().stream()
        // A range with a single owner is never repaired, because there is no second replica to
        // compare with.
        .filter(one -> one.owners().size() < 2)
        .forEach(one -> earlier.remove(one.range()));
    RepairReport[] now = {before};
    boolean done =
        waiting.until(() -> {
          now[0] = client.cluster().repairs();
          bar.heldUpBy(now[0].heldUpBy());
          long run = wanted(now[0]).stream().filter(one -> isNewer(one, earlier)).count();
          bar.update(run, run, earlier.size());
          return run >= earlier.size();
        });
    bar.end(wanted(now[0]).stream().filter(one -> isNewer(one, earlier)).count(), done);
    print(now[0]);
    return done ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
  }

  private static boolean isCatchingUp(AittaClient client) {
    return client.cluster().status().nodes().stream()
        .anyMatch(node -> node.status() != Status.UNREACHABLE && node.catchingUp() > 0);
  }

  private void printLossReport(LossReport report) {
    printNotice("ranges whose loss was accepted: " + report.accepted());
    report.lost().forEach(keys -> printNotice("lost in " + keys));
    if (!report.silent().isEmpty()) {
      String silent = String.join(", ", report.silent());
      printNotice(
          "no answer from "
              + silent
              + ": the loss was not accepted on these nodes, so their ranges may still be"
              + " unavailable; run this command again");
    }
  }

  private List<RepairReport.Range> wanted(RepairReport report) {
    return report.ranges().stream().filter(one -> range == null || one.range() == range).toList();
  }

  /**
   * Returns whether the range's last repair time differs from the one in the earlier report. Both
   * times come from the cluster, because this machine's clock may be skewed.
   */
  private static boolean isNewer(RepairReport.Range now, Map<Integer, String> earlier) {
    return earlier.containsKey(now.range())
        && now.lastRun() != null
        && !Objects.equals(now.lastRun(), earlier.get(now.range()));
  }

  private void print(RepairReport report) {
    printTable(
        new Columns<>(wanted(report))
            .add("RANGE", one -> one.range())
            .add("LAST-RUN", one -> one.lastRun())
            .add("COMPARED", one -> one.keysCompared())
            .add("REPAIRED", one -> one.keysRepaired())
            .add("IN-SYNC", one -> one.inSync() ? "yes" : "no")
            .add(
                "WAITING-FOR",
                one -> one.waitingFor().isEmpty() ? null : String.join(", ", one.waitingFor()))
            .report(new RepairReport(wanted(report), report.heldUpBy())));
  }
}
