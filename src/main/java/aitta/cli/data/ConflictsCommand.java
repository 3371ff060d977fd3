package aitta.cli.data;

import static aitta.cli.output.Report.row;

import aitta.api.ConflictPage.Conflict;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.OutputFormat;
import aitta.cli.output.Printer;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.KeyNames;
import aitta.client.AittaClient;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code aitta conflicts}: lists the keys that have siblings (concurrent versions). */
@Command(
    name = "conflicts",
    description = {
      "List the keys that have siblings (concurrent versions).",
      "The list may lag writes by a few seconds. --output json prints one document per" + " line."
    })
public final class ConflictsCommand extends ClientSubcommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "BUCKET",
      description = "Bucket to search (default: all buckets).")
  private @Nullable String bucket;

  @Mixin private KeyNames names;

  @Override
  protected int run(AittaClient client) {
    Printer printer = printer(OutputFormat.TABLE);
    printer.begin(List.of("BUCKET", "KEY", "VERSIONS"));
    try (Stream<Conflict> conflicts =
        client.buckets().conflicts(bucket == null ? null : validBucket(bucket))) {
      for (Iterator<Conflict> found = conflicts.iterator(); found.hasNext(); ) {
        Conflict conflict = found.next();
        printer.entry(
            row(conflict.bucket(), names.format(conflict.toKey()), conflict.siblings()), conflict);
      }
    }
    printer.end();
    return ExitCodes.OK;
  }
}
