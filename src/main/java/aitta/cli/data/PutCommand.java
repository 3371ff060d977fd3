package aitta.cli.data;

import aitta.cli.option.ExitCodes;
import aitta.cli.option.VersionReports;
import aitta.cli.option.WriteFlags;
import aitta.cli.subcommand.FieldArgument;
import aitta.client.AittaClient;
import aitta.client.Value;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta put}: stores a value. */
@Command(
    name = "put",
    description = {
      "Store a value under a key or in one of its fields.",
      "The value comes from the argument, a file or standard input. A member of a set"
          + " has no value.",
      "Without --context, --beside, --if-absent or --if-match, the write overwrites"
          + " all versions.",
      "Fields, --if-absent and --if-match need a strong bucket (aitta bucket create"
          + " --strong).",
      "Exit code 5 means that the precondition failed."
    })
public final class PutCommand extends DataSubcommand {
  /** The largest value size, in bytes, that a cluster can be configured to accept. */
  private static final int MAX_VALUE_BYTES = 16 * 1024 * 1024;

  @Mixin private FieldArgument key;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value as text (default: standard input).")
  private @Nullable String text;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Read the value from this file; - is standard input.")
  private @Nullable Path file;

  @Option(
      names = {"-t", "--type"},
      paramLabel = "TYPE",
      description =
          "Content type of the value (default: text/plain for an argument, otherwise"
              + " application/octet-stream).")
  private @Nullable String type;

  @Option(
      names = "--content-encoding",
      paramLabel = "CODING",
      description = "Encoding of the value, such as gzip; stored as a label only.")
  private @Nullable String encoding;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "Time to live, such as 30s, 12h or 7d (default: the bucket's).")
  private @Nullable Duration ttl;

  @Mixin private WriteFlags write;

  @Override
  protected int run(AittaClient client) throws IOException {
    if (text != null && file != null) {
      throw usageError("VALUE and --file cannot be used together; give only one of them");
    }
    Key named = key.of(this);
    boolean isMember = named.kind() == PartKind.SET && text == null && file == null;
    Value value = new Value(isMember ? new byte[0] : bytes(), type(), encoding);
    printTable(VersionReports.of(client.put(named, value, write.options(ttl))));
    return ExitCodes.OK;
  }

  private String type() {
    if (type != null) {
      return type;
    }
    return text == null ? Value.OCTET_STREAM : Value.text("").contentType();
  }

  private byte[] bytes() throws IOException {
    if (text != null) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    boolean standard = file == null || file.toString().equals("-");
    try (InputStream in = standard ? console().in() : Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_VALUE_BYTES + 1);
      if (bytes.length > MAX_VALUE_BYTES) {
        throw usageError("the value is too large; the maximum size is 16 MiB");
      }
      return bytes;
    }
  }
}
