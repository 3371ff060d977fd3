package aitta.cli.admin;

import aitta.api.RingReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Columns;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import picocli.CommandLine.Command;

/** {@code aitta ring}: shows the owners of all ranges. */
@Command(name = "ring", description = "Show which nodes own each key range.")
public final class RingCommand extends ClientSubcommand {
  @Override
  protected int run(AittaClient client) {
    RingReport ring = client.cluster().ring();
    printTable(
        new Columns<>(ring.ranges())
            .add("RANGE", one -> one.range())
            .add("FROM", one -> one.from())
            .add("TO", one -> one.to())
            .add("OWNERS", one -> String.join(",", one.owners()))
            .add("PENDING", one -> one.pending().isEmpty() ? null : String.join(",", one.pending()))
            .add("VERSION", one -> one.version())
            .report(ring));
    return ExitCodes.OK;
  }
}
