package aitta.cli.admin;

import aitta.api.MovePlan;
import aitta.client.AittaClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code aitta remove}: permanently removes a dead node from the cluster. */
@Command(
    name = "remove",
    description = {
      "Permanently remove a dead node from the cluster.",
      "The other nodes re-create its replicas, and the command waits until they are done.",
      "Exit code 6 means that --wait expired; the removal continues in the background."
    })
public final class RemoveCommand extends DepartureSubcommand {
  @Option(
      names = "--force",
      description =
          "Proceed even if the node is alive, fewer nodes than replicas would remain, or a"
              + " range would lose a majority of its owners. Writes that only the removed owners"
              + " stored are lost.")
  private boolean force;

  @Override
  MovePlan plan(AittaClient client, String node) {
    return client.cluster().planRemove(node, force);
  }

  @Override
  void begin(AittaClient client, String node) {
    client.cluster().remove(node, force);
  }
}
