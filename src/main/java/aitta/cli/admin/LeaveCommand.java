package aitta.cli.admin;

import aitta.api.MovePlan;
import aitta.cli.option.ExitCodes;
import aitta.client.AittaClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code aitta leave}: makes a node hand off its data and stop. */
@Command(
    name = "leave",
    description = {
      "Decommission a running node.",
      "The node hands off its data to the other nodes and stops. The command waits"
          + " until the node has left.",
      "Exit code 6 means that --wait expired; the node continues to leave in the" + " background."
    })
public final class LeaveCommand extends DepartureSubcommand {
  @Option(
      names = "--force",
      description =
          "Proceed even if fewer nodes than replicas would remain, or they lack the disk space.")
  private boolean force;

  @Option(
      names = "--cancel",
      description = "Cancel the node's leave. Its ranges return in the background.")
  private boolean cancel;

  @Override
  protected int run(AittaClient client) throws InterruptedException {
    if (!cancel) {
      return super.run(client);
    } else if (force || dryRun) {
      throw usageError("--cancel cannot be combined with --force or --dry-run");
    }
    printResult(client.cluster().cancelLeave(node));
    return ExitCodes.OK;
  }

  @Override
  MovePlan plan(AittaClient client, String node) {
    return client.cluster().planLeave(node, force);
  }

  @Override
  void begin(AittaClient client, String node) {
    client.cluster().leave(node, force);
  }
}
