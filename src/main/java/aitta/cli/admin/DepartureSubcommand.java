package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.ClusterReport;
import aitta.api.HeldUpBy;
import aitta.api.MovePlan;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.option.WaitOptions;
import aitta.cli.output.Amounts;
import aitta.cli.output.ProgressBar;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The base class of {@code aitta leave} and {@code aitta remove}, which take a node out of the
 * cluster. The subcommand starts the membership change and waits for it to complete. With {@code
 * --dry-run}, it only shows which key ranges would move.
 */
abstract class DepartureSubcommand extends ClientSubcommand {
  @Parameters(paramLabel = "NODE", description = "Id of the node, as shown by 'aitta status'.")
  String node;

  @Option(
      names = "--dry-run",
      description = "Only show what would move, and what each node would hold.")
  boolean dryRun;

  @Mixin private WaitOptions waiting;
  @Mixin private ProgressOptions progress;
  // The most key ranges that the departing node has owned in any status report.
  private int totalRanges;
  private int remainingRanges;
  private List<HeldUpBy> heldUpBy = List.of();
  // The nodes that have reported the leave. Any other node may not have heard of it yet.
  private final Set<String> informed = new HashSet<>();
  private boolean isCancelled;

  abstract MovePlan plan(AittaClient client, String node);

  abstract void begin(AittaClient client, String node);

  @Override
  protected final boolean needsRing() {
    // The contacted node may be the departing one, so the client needs the addresses of the other
    // nodes.
    return true;
  }

  @Override
  protected int run(AittaClient client) throws InterruptedException {
    MovePlan plan = plan(client, node);
    if (dryRun) {
      List<List<String>> rows =
          plan.moves().stream().map(move -> row(move.range(), move.from(), move.to())).toList();
      printTable(List.of("RANGE", "FROM", "TO"), rows, plan);
      printResult(plan);
      return ExitCodes.OK;
    }
    if (!waiting.isWanted()) {
      begin(client, node);
      printResult(plan);
      return ExitCodes.OK;
    }
    ProgressBar bar = progress.bar(console(), spec.name() + " " + node, "ranges");
    isGone(client); // This call records the initial number of ranges for the progress bar.
    begin(client, node);
    printResult(plan);
    boolean gone =
        waiting.until(() -> {
          boolean isGone = isGone(client);
          bar.heldUpBy(heldUpBy);
          bar.update(totalRanges - remainingRanges, totalRanges - remainingRanges, totalRanges);
          return isGone || isCancelled;
        });
    if (isCancelled) {
      bar.endLine();
      printNotice("Another request has cancelled the leave.");
      return ExitCodes.FAILED;
    }
    bar.end(gone ? totalRanges : totalRanges - remainingRanges, gone);
    if (!gone) {
      HeldUpBy.advice(heldUpBy).ifPresent(this::printNotice);
    }
    return gone ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
  }

  final void printResult(MovePlan plan) {
    if (isForPeople() && !plan.nodes().isEmpty()) {
      printf(
          "%nThe expected result, after copying about %s:%n%n", Amounts.bytes(plan.bytesToCopy()));
      printTable(ReplicasCommand.columns(plan.nodes(), true).report(plan));
      console().out().flush();
    }
    plan.warnings().forEach(warning -> printNotice("Warning: " + warning));
  }

  private boolean isGone(AittaClient client) {
    ClusterReport report;
    try {
      report = client.cluster().status();
    } catch (AittaException e) {
      printNotice("The progress is unknown: " + e.getMessage());
      return false; // The contacted node may have just left; the next poll tries another node.
    }
    Optional<ClusterReport.Node> found =
        report.nodes().stream().filter(one -> one.id().equals(node)).findFirst();
    remainingRanges = found.map(ClusterReport.Node::rangesOwned).orElse(0);
    totalRanges = Math.max(totalRanges, remainingRanges);
    heldUpBy = report.heldUpBy();
    ClusterReport.Status status = found.map(ClusterReport.Node::status).orElse(null);
    if (status == ClusterReport.Status.LEAVING) {
      informed.add(report.node());
    }
    isCancelled =
        informed.contains(report.node())
            && (status == ClusterReport.Status.UP || status == ClusterReport.Status.JOINING);
    return found.isEmpty();
  }
}
