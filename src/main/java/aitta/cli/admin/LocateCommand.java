package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.LocateReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.KeyArgument;
import aitta.client.AittaClient;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code aitta locate}: shows the range and owners of a key. */
@Command(name = "locate", description = "Show a key's hash, range, owners and fallback nodes.")
public final class LocateCommand extends ClientSubcommand {
  @Mixin private KeyArgument key;

  @Override
  protected int run(AittaClient client) {
    LocateReport location = client.cluster().locate(key.of(this));
    printTable(
        List.of("HASH", "RANGE", "OWNERS", "FALLBACKS"),
        List.of(
            row(
                location.hash(),
                location.range(),
                String.join(",", location.owners()),
                location.fallbackNodes().isEmpty()
                    ? null
                    : String.join(",", location.fallbackNodes()))),
        location);
    return ExitCodes.OK;
  }
}
