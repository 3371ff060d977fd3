package aitta.cli.data;

import static aitta.cli.output.Report.row;

import aitta.api.BucketDocument;
import aitta.api.BucketProperty;
import aitta.api.BucketSizePage.BucketSize;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Amounts;
import aitta.cli.output.OutputFormat;
import aitta.cli.output.Printer;
import aitta.cli.output.Report;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.Subcommand;
import aitta.client.AittaClient;
import aitta.client.BucketChange;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code aitta bucket}: groups the subcommands that manage buckets and their properties. */
@Command(
    name = "bucket",
    description = "Create, list, configure and empty buckets.",
    subcommands = {
      BucketCommand.BucketCreateCommand.class,
      BucketCommand.BucketListCommand.class,
      BucketCommand.BucketGetCommand.class,
      BucketCommand.BucketSetCommand.class,
      BucketCommand.BucketResetCommand.class,
      BucketDeleteKeysCommand.class
    })
public final class BucketCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "a subcommand is missing; use create, list, get, set, reset or delete-keys");
  }

  /** {@code aitta bucket create}: creates a strong bucket. */
  @Command(
      name = "create",
      description = {
        "Create a strong bucket, and show its properties. All nodes must be reachable.",
        "A strong bucket is linearizable. You need one for conditional writes, for the fields of maps and sets, for counters ('aitta add'), and to change a key's time to live ('aitta touch').",
        "All other buckets are eventually consistent. They do not have to be created: they exist as soon as they are used.",
        "The command succeeds if the bucket is already strong, and fails if an eventually consistent bucket of this name has keys. The bucket's other properties stay unchanged; use 'aitta bucket set' to change them."
      })
  static final class BucketCreateCommand extends ClientSubcommand {
    @Parameters(paramLabel = "BUCKET", description = "The bucket.")
    private String bucket;

    @Option(names = "--strong", description = "Make all operations on the bucket linearizable.")
    private boolean strong;

    @Override
    protected int run(AittaClient client) {
      if (!strong) {
        throw usageError(
            "--strong is missing. Add it to create a strong bucket; an eventual bucket exists as soon as you write to it");
      }
      BucketDocument before = client.buckets().properties(validBucket(bucket));
      printTable(report(printChanges(this, before, client.buckets().createStrong(bucket))));
      return ExitCodes.OK;
    }
  }

  /** {@code aitta bucket list}: lists buckets. */
  @Command(
      name = "list",
      description = {
        "List the buckets that have keys or properties.",
        "--output json prints one document per line."
      })
  static final class BucketListCommand extends ClientSubcommand {
    @Option(
        names = "--prefix",
        paramLabel = "NAME",
        description = "List only buckets with this prefix.")
    private @Nullable String prefix;

    @Option(
        names = {"-l", "--long"},
        description = "Also show the approximate key count and size of each bucket.")
    private boolean isLong;

    @Override
    protected int run(AittaClient client) {
      if (isLong) {
        return sizes(client, printer(OutputFormat.TABLE));
      }
      Printer printer = printer(OutputFormat.RAW);
      printer.begin(List.of("BUCKET"));
      try (Stream<String> buckets = client.buckets().list(prefix)) {
        buckets.forEachOrdered(name -> printer.entry(row(name), Map.of("bucket", name)));
      }
      printer.end();
      return ExitCodes.OK;
    }

    private int sizes(AittaClient client, Printer printer) {
      printer.begin(List.of("BUCKET", "KEYS", "SIZE"));
      boolean forPeople = printer.format() == OutputFormat.TABLE;
      try (Stream<BucketSize> buckets = client.buckets().sizes(prefix)) {
        for (Iterator<BucketSize> sizes = buckets.iterator(); sizes.hasNext(); ) {
          BucketSize size = sizes.next();
          Object bytes = forPeople ? Amounts.bytes(size.bytes()) : size.bytes();
          printer.entry(row(size.bucket(), size.keys(), bytes), size);
        }
      }
      printer.end();
      return ExitCodes.OK;
    }
  }

  /** {@code aitta bucket get}: shows the properties of a bucket. */
  @Command(
      name = "get",
      description = {
        "Show the properties of a bucket.",
        "A bucket that was never configured has the default properties."
      })
  static final class BucketGetCommand extends ClientSubcommand {
    @Parameters(paramLabel = "BUCKET", description = "The bucket.")
    private String bucket;

    @Override
    protected int run(AittaClient client) {
      printTable(report(client.buckets().properties(validBucket(bucket))));
      return ExitCodes.OK;
    }
  }

  /** {@code aitta bucket set}: changes properties of a bucket. */
  @Command(name = "set")
  public static final class BucketSetCommand extends ClientSubcommand {
    @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.")
    private String bucket;

    @Parameters(
        index = "1",
        arity = "1..*",
        paramLabel = "PROPERTY=VALUE",
        description = "Properties to change, such as conflicts=latest w=all ttl=30d.")
    private List<String> changes;

    @Override
    protected int run(AittaClient client) {
      BucketChange change = BucketChange.nothing();
      for (String text : changes) {
        int equals = text.indexOf('=');
        if (equals < 1) {
          throw usageError(
              "'" + text + "' must have the form PROPERTY=VALUE, such as conflicts=latest");
        }
        String name = text.substring(0, equals);
        if (change.properties().containsKey(name)) {
          throw usageError("'" + name + "' is given twice; keep only one value");
        }
        change = change.with(name, value(name, text.substring(equals + 1)));
      }
      BucketDocument before = client.buckets().properties(validBucket(bucket));
      printTable(report(printChanges(this, before, client.buckets().change(bucket, change))));
      return ExitCodes.OK;
    }

    private static Object value(String name, String text) {
      return BucketProperty.find(name).map(one -> one.jsonOf(text)).orElse(text);
    }

    /** Returns the lines of the help text, which lists every property with its allowed values. */
    public static String[] properties() {
      return Stream.concat(
              Stream.of("Change properties of a bucket, then show all of them."),
              Arrays.stream(BucketProperty.values())
                  .map(one -> "  " + one.label() + ": " + one.commandLineValues()))
          .toArray(String[]::new);
    }
  }

  /** {@code aitta bucket reset}: restores the default properties. */
  @Command(
      name = "reset",
      description = "Restore the default properties of a bucket. Its keys are kept.")
  static final class BucketResetCommand extends ClientSubcommand {
    @Parameters(paramLabel = "BUCKET", description = "The bucket.")
    private String bucket;

    @Override
    protected int run(AittaClient client) {
      BucketDocument before = client.buckets().properties(validBucket(bucket));
      client.buckets().reset(bucket);
      printChanges(this, before, client.buckets().properties(bucket));
      return ExitCodes.OK;
    }
  }

  /** Prints the properties that have changed, and returns {@code after}. */
  private static BucketDocument printChanges(
      Subcommand command, BucketDocument before, BucketDocument after) {
    for (BucketProperty one : BucketProperty.values()) {
      command.printChange(one.label(), shown(before.get(one)), shown(after.get(one)));
    }
    return after;
  }

  private static Object shown(@Nullable Object value) {
    return value == null ? "none" : value;
  }

  private static Report report(BucketDocument bucket) {
    return new Report(
        List.of("PROPERTY", "VALUE"),
        bucket.properties().entrySet().stream()
            .map(one -> row(one.getKey(), shown(one.getValue())))
            .toList(),
        bucket);
  }
}
