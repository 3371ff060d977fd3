package aitta.cli.data;

import aitta.cli.option.ExitCodes;
import aitta.cli.option.VersionReports;
import aitta.cli.subcommand.KeyArgument;
import aitta.client.AittaClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code aitta touch}: gives a stored value a new time to live. */
@Command(
    name = "touch",
    description = {
      "Set a new time to live for a key, counted from now.",
      "Needs a strong bucket (aitta bucket create --strong).",
      "Exit code 3 means that the key does not exist."
    })
public final class TouchCommand extends DataSubcommand {
  @Mixin private KeyArgument key;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "Time to live, such as 30s, 12h or 7d (default: the bucket's).")
  private @Nullable Duration ttl;

  @Override
  protected int run(AittaClient client) {
    printTable(VersionReports.of(client.touch(key.of(this), ttl)));
    return ExitCodes.OK;
  }
}
