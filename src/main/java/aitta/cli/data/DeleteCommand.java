package aitta.cli.data;

import aitta.cli.option.ExitCodes;
import aitta.cli.option.VersionReports;
import aitta.cli.option.WriteFlags;
import aitta.cli.subcommand.FieldArgument;
import aitta.client.AittaClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code aitta delete}: deletes a key. */
@Command(
    name = "delete",
    description = {
      "Delete a key or one of its fields.",
      "The command also succeeds if the key does not exist. With --context, only the"
          + " versions that the context covers are deleted.",
      "Exit code 5 means that the precondition failed."
    })
public final class DeleteCommand extends DataSubcommand {
  @Mixin private FieldArgument key;
  @Mixin private WriteFlags write;

  @Override
  protected int run(AittaClient client) {
    printTable(VersionReports.of(client.delete(key.of(this), write.options(null))));
    return ExitCodes.OK;
  }
}
