package aitta.cli.admin;

import aitta.api.ScrubReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.WaitOptions;
import aitta.cli.output.Columns;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code aitta scrub}: makes all nodes verify their files. */
@Command(
    name = "scrub",
    description = {
      "Verify the stored data of all nodes now.",
      "The nodes repair the damage that they find. Exit code 1 means that some damage is not"
          + " repaired yet. Exit code 6 means that --wait expired or a node did not respond."
    })
public final class ScrubCommand extends ClientSubcommand {
  @Option(names = "--status", description = "Only show the state of each node's scrub.")
  private boolean statusOnly;

  @Mixin private WaitOptions waiting;
  private @Nullable ScrubReport report;

  @Override
  protected int run(AittaClient client) throws InterruptedException {
    report = statusOnly ? client.cluster().scrubs() : client.cluster().scrub();
    printMissing(report.missing());
    boolean isComplete = report.missing().isEmpty();
    List<String> started = report.nodes().stream().map(ScrubReport.Node::id).toList();
    if (!statusOnly && waiting.isWanted()) {
      isComplete &= waiting.until(() -> idleNodes(client).containsAll(started));
    }
    printTable(
        new Columns<>(report.nodes())
            .add("NODE", one -> one.id())
            .add("RUNNING", one -> one.running() ? "yes" : "no")
            .add("LAST-PASS", one -> one.lastPass())
            .add("FOUND", one -> names(one.found()))
            .add("UNREADABLE", one -> names(one.unreadable()))
            .report(report));
    if (report.nodes().stream().anyMatch(one -> !one.unreadable().isEmpty())) {
      return ExitCodes.FAILED;
    }
    return isComplete ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
  }

  private List<String> idleNodes(AittaClient client) {
    report = client.cluster().scrubs();
    return report.nodes().stream().filter(one -> !one.running()).map(ScrubReport.Node::id).toList();
  }

  private static @Nullable String names(List<String> all) {
    return all.isEmpty() ? null : String.join(", ", all);
  }
}
