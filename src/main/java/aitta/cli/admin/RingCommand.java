package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.RingReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code aitta ring}: shows the owners of all ranges. */
@Command(name = "ring", description = "Show which nodes own each key range.")
public final class RingCommand extends ClientSubcommand {
  @Override
  protected int run(AittaClient client) {
    RingReport ring = client.cluster().ring();
    List<List<String>> rows =
        ring.ranges().stream()
            .map(
                range ->
                    row(
                        range.range(),
                        range.from(),
                        range.to(),
                        String.join(",", range.owners()),
                        range.pending().isEmpty() ? null : String.join(",", range.pending()),
                        range.version()))
            .toList();
    printTable(List.of("RANGE", "FROM", "TO", "OWNERS", "PENDING", "VERSION"), rows, ring);
    return ExitCodes.OK;
  }
}
