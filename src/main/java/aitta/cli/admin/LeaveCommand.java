package aitta.cli.admin;

import aitta.api.MovePlan;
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
      description = "Proceed even if fewer nodes than replicas would remain.")
  private boolean force;

  @Override
  MovePlan plan(AittaClient client, String node) {
    return client.cluster().planLeave(node, force);
  }

  @Override
  void begin(AittaClient client, String node) {
    client.cluster().leave(node, force);
  }
}
