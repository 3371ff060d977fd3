package aitta.cli.data;

import static aitta.cli.output.Report.row;

import aitta.api.text.Json;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.OutputFormat;
import aitta.cli.output.Printer;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.KeyNames;
import aitta.client.AittaClient;
import aitta.client.ListOptions;
import aitta.client.ListOptions.Include;
import aitta.client.ListedKey;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta list}: lists the keys of a bucket. */
@Command(
    name = "list",
    description = {
      "List the keys of a bucket in byte order.",
      "The output is streamed, and may lag writes by a few seconds. --output json"
          + " prints one document per line."
    })
public final class ListCommand extends ClientSubcommand {
  private static final int PAGE = 1000;

  @Parameters(paramLabel = "BUCKET", description = "The bucket.")
  private String bucket;

  @Option(names = "--prefix", paramLabel = "KEY", description = "List only keys with this prefix.")
  private @Nullable String prefix;

  @Option(names = "--after", paramLabel = "KEY", description = "List only keys after this one.")
  private @Nullable String after;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of keys to list (default: all).")
  private long limit = Long.MAX_VALUE;

  @Option(
      names = {"-l", "--long"},
      description = "Also show size, type, timestamps and ETag, with one line per sibling.")
  private boolean isLong;

  @Option(
      names = "--strict",
      description = "List from a majority of the owners of every range, or fail.")
  private boolean strict;

  @Mixin private KeyNames names;

  @Override
  protected int run(AittaClient client) {
    if (limit < 1) {
      throw usageError("--limit must be at least 1, not " + limit);
    }
    ListOptions options =
        new ListOptions(
            names.parseIfGiven(prefix, this),
            names.parseIfGiven(after, this),
            isLong ? Include.META : Include.KEYS,
            (int) Math.max(1, Math.min(limit, PAGE)),
            null,
            strict);
    // By default, plain key names are printed without a heading, which a shell script would mistake
    // for a key.
    Printer printer = printer(isLong ? OutputFormat.TABLE : OutputFormat.RAW);
    printer.begin(
        isLong ? List.of("KEY", "SIZE", "TYPE", "MODIFIED", "EXPIRES", "ETAG") : List.of("KEY"));
    try (Stream<ListedKey> keys = client.buckets().keys(validBucket(bucket), options)) {
      Iterator<ListedKey> iterator = keys.iterator();
      for (long i = 0; i < limit && iterator.hasNext(); i++) {
        print(printer, iterator.next());
        if (i % PAGE == 0 && console().isClosed()) {
          return ExitCodes.OK; // Standard output was closed, for example by `| head`.
        }
      }
    }
    printer.end();
    return ExitCodes.OK;
  }

  private void print(Printer printer, ListedKey listed) {
    ObjectNode json = null;
    if (printer.format() == OutputFormat.JSON) {
      json = Json.MAPPER.createObjectNode().put("key", listed.key().encodedName());
      if (listed.kind() != null) {
        json.put("kind", listed.kind().label());
        if (listed.expires() != null) {
          json.put("expires", listed.expires());
        }
      }
      if (listed.size() != null) {
        json.put("size", listed.size());
      }
      for (ListedKey.Listed version : listed.versions()) {
        json.withArray("versions").add(document(version));
      }
    }
    String key = names.format(listed.key());
    if (!isLong || json != null) {
      printer.entry(row(key), json);
      return;
    }
    if (listed.kind() != null) {
      printer.entry(row(key, null, listed.kind().label(), null, listed.expires(), null), null);
    }
    for (ListedKey.Listed version : listed.versions()) {
      boolean deleted = Boolean.TRUE.equals(version.deleted());
      printer.entry(
          row(
              key,
              deleted ? "deleted" : version.size(),
              version.contentType(),
              version.lastModified(),
              version.expires(),
              version.etag()),
          null);
    }
  }

  private static ObjectNode document(ListedKey.Listed version) {
    ObjectNode json = Json.MAPPER.valueToTree(version);
    json.properties().removeIf(field -> field.getValue().isNull());
    return json;
  }
}
