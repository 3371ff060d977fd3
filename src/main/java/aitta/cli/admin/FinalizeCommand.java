package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.ClusterReport;
import aitta.api.ProblemType;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import aitta.client.error.RefusedException;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code aitta finalize}: raises the cluster's feature level. */
@Command(
    name = "finalize",
    description = {
      "Make an upgrade permanent, and enable its new formats.",
      "All nodes must be reachable and run the new release. You cannot roll back afterwards."
    })
public final class FinalizeCommand extends ClientSubcommand {
  @Override
  protected int run(AittaClient client) {
    ClusterReport.Upgrade upgrade;
    try {
      upgrade = client.cluster().finalizeUpgrade();
    } catch (RefusedException e) {
      if (e.type().filter(ProblemType.NOT_FOUND::equals).isPresent()) {
        printNotice("The node runs a release before 2.0.0. Upgrade all nodes first.");
      }
      throw e;
    }
    if (isForPeople()) {
      printf("The cluster has feature level %d.%n", upgrade.level());
    } else {
      printTable(List.of("LEVEL"), List.of(row(upgrade.level())), upgrade);
    }
    return ExitCodes.OK;
  }
}
