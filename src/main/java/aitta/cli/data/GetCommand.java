package aitta.cli.data;

import aitta.cli.option.ExitCodes;
import aitta.cli.option.ReadFlags;
import aitta.cli.option.VersionReports;
import aitta.cli.output.OutputFormat;
import aitta.cli.output.Printer;
import aitta.cli.subcommand.FieldArgument;
import aitta.client.AittaClient;
import aitta.client.FieldOptions;
import aitta.client.ReadResult;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code aitta get}: prints the value of a key. */
@Command(
    name = "get",
    description = {
      "Print the value of a key or of one of its fields.",
      "The value is printed byte for byte. For a key with fields, the command lists"
          + " the fields by name, or a sorted set by descending score.",
      "Exit code 3 means that the key does not exist. Exit code 4 means that the key"
          + " has siblings; they are listed, and --sibling prints one of them."
    })
public final class GetCommand extends DataSubcommand {
  @Mixin private FieldArgument key;
  @Mixin private ReadFlags read;

  @Option(
      names = "--sibling",
      paramLabel = "ETAG",
      description = "Print the sibling with this ETag.")
  private @Nullable String sibling;

  @Option(
      names = "--order",
      paramLabel = "ORDER",
      description = "Order of a sorted set: highest, lowest or name (default: highest).")
  private @Nullable Order order;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of fields to print (default: all).")
  private long limit = Long.MAX_VALUE;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Write the value to this file.")
  private @Nullable Path file;

  private enum Order {
    HIGHEST,
    LOWEST,
    NAME
  }

  @Override
  protected int run(AittaClient client) throws IOException {
    if (limit < 1) {
      throw usageError("--limit must be at least 1, not " + limit);
    }
    Key named = key.of(this);
    ReadResult result =
        sibling == null
            ? client.get(named, read.options())
            : client.getSibling(named, sibling.replace("\"", ""), read.options());
    if (result instanceof ReadResult.Fields fields) {
      print(client, named, fields);
      return ExitCodes.OK;
    }
    if (result instanceof ReadResult.Missing) {
      printNotice(
          sibling == null
              ? "aitta: the key does not exist"
              : "aitta: the key has no version with the ETag " + sibling);
      return ExitCodes.NOT_FOUND;
    }
    if (result instanceof ReadResult.Siblings && format(OutputFormat.RAW) == OutputFormat.RAW) {
      printNotice("aitta: the key has several versions; --sibling ETAG prints one of them:");
      new Printer(OutputFormat.TABLE, console().err()).print(VersionReports.of(result));
      return ExitCodes.SIBLINGS;
    }
    if (result instanceof ReadResult.Found found && file != null) {
      Files.write(file, found.value().bytes());
    } else if (result instanceof ReadResult.Found found
        && format(OutputFormat.RAW) == OutputFormat.RAW) {
      console().out().write(found.value().bytes());
    } else {
      printer(OutputFormat.RAW).print(VersionReports.of(result));
    }
    return result instanceof ReadResult.Siblings ? ExitCodes.SIBLINGS : ExitCodes.OK;
  }

  private void print(AittaClient client, Key object, ReadResult.Fields found) {
    if (file != null) {
      throw usageError(
          "--file needs a single value, but the key has fields; select one field, or use"
              + " 'aitta export'");
    }
    FieldOptions options = FieldOptions.of(found.kind());
    if (found.kind() == PartKind.RANKING && order != Order.NAME) {
      int page = (int) Math.min(limit, options.limit());
      options = order == Order.LOWEST ? FieldOptions.lowest(page) : FieldOptions.highest(page);
    }
    options = options.read(read.options());
    ReadResult.Fields first = options.order() == null ? found : client.page(object, options);
    new FieldReports(client, key.names(), printer(OutputFormat.TABLE))
        .print(object, first, options, limit);
  }
}
