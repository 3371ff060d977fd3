package aitta.cli;

import static aitta.cli.output.Report.row;

import aitta.api.ClusterReport;
import aitta.api.HeldUpBy;
import aitta.api.MovePlan;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.option.ProgressWait;
import aitta.cli.output.ProgressBar;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Base of the verbs that take a node out of the cluster: shows what would move, or starts the
 * change and waits for its end.
 */
abstract class DepartureVerb extends ClientVerb {
  @Parameters(paramLabel = "NODE", description = "Id of the node, as status shows it.")
  private String node;

  @Option(names = "--dry-run", description = "Change nothing; show what would move.")
  private boolean dryRun;

  @Mixin private ProgressWait waiting;
  @Mixin private ProgressOptions progress;
  private int most; // ranges that it has had meanwhile
  private int left;
  private List<HeldUpBy> heldUpBy = List.of();

  /** Name of the verb, shown in the progress line. */
  abstract String verb();

  abstract MovePlan plan(AittaClient client, String node);

  abstract void begin(AittaClient client, String node);

  @Override
  final boolean asksMuch() {
    return true; // the contacted node may be the one that stops, so the client must know others
  }

  @Override
  final int run(AittaClient client) throws InterruptedException {
    if (dryRun) {
      MovePlan plan = plan(client, node);
      List<List<String>> rows =
          plan.moves().stream().map(move -> row(move.range(), move.from(), move.to())).toList();
      printTable(List.of("RANGE", "FROM", "TO"), rows, plan);
      return ExitCodes.OK;
    }
    if (!waiting.isWanted()) {
      begin(client, node);
      return ExitCodes.OK;
    }
    ProgressBar bar = progress.bar(console(), verb() + " " + node, "ranges");
    isGone(client); // counts what it has
    begin(client, node);
    boolean gone =
        waiting.until(
            () -> {
              boolean isGone = isGone(client);
              bar.heldUpBy(heldUpBy);
              bar.at(most - left, most - left, most);
              return isGone;
            });
    bar.end(gone ? most : most - left, gone);
    if (!gone) {
      HeldUpBy.advice(heldUpBy).ifPresent(this::say);
    }
    return gone ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
  }

  private boolean isGone(AittaClient client) {
    ClusterReport report;
    try {
      report = client.cluster().status();
    } catch (AittaException e) {
      return false; // the node that was asked may be the one that leaves; the next is another
    }
    Optional<ClusterReport.Node> found =
        report.nodes().stream().filter(one -> one.id().equals(node)).findFirst();
    left = found.map(ClusterReport.Node::rangesOwned).orElse(0);
    most = Math.max(most, left);
    heldUpBy = report.heldUpBy();
    return found.isEmpty();
  }
}
