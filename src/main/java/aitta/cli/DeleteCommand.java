package aitta.cli;

import aitta.cli.option.ExitCodes;
import aitta.cli.option.VersionReports;
import aitta.cli.option.WriteFlags;
import aitta.client.AittaClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code aitta delete}: deletes a key. */
@Command(
    name = "delete",
    description = {
      "Delete a key, or one field of it. Succeeds also if it does not exist.",
      "With --context, versions that it does not cover survive.",
      "Exit code 5: the condition did not hold."
    })
final class DeleteCommand extends ClientVerb {
  @Mixin private FieldArgument key;
  @Mixin private WriteFlags write;

  @Override
  boolean tellsWhoIsAway() {
    return true;
  }

  @Override
  int run(AittaClient client) {
    printTable(VersionReports.of(client.delete(key.of(this), write.options(null))));
    return ExitCodes.OK;
  }
}
