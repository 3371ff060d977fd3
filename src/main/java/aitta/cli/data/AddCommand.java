package aitta.cli.data;

import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.FieldArgument;
import aitta.client.AittaClient;
import aitta.client.WriteOptions;
import java.math.BigDecimal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta add}: increments a counter. */
@Command(
    name = "add",
    description = {
      "Atomically increment a counter or a field.",
      "Prints the new value. A missing counter starts at zero. Needs a strong bucket"
          + " (aitta bucket create --strong)."
    })
public final class AddCommand extends DataSubcommand {
  @Mixin private FieldArgument key;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "NUMBER",
      defaultValue = "1",
      description = "Amount to add, such as 5, -2 or 0.25 (default: ${DEFAULT-VALUE}).")
  private String number;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "Time to live of a counter that this command creates, or of all fields of the key.")
  private @Nullable Duration ttl;

  @Override
  protected int run(AittaClient client) {
    if (!number.matches("-?\\d+([.]\\d+)?")) {
      throw usageError("NUMBER must be a decimal number such as 5, -2 or 0.25, not " + number);
    }
    WriteOptions options = WriteOptions.DEFAULT.ttl(ttl);
    BigDecimal sum = client.add(key.of(this), new BigDecimal(number), options);
    console().out().println(sum.toPlainString());
    return ExitCodes.OK;
  }
}
