package aitta.cli.data;

import static aitta.cli.output.Report.row;

import aitta.api.text.KeyText;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.output.ProgressBar;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.KeyNames;
import aitta.cli.transfer.DirectoryExport;
import aitta.cli.transfer.Export;
import aitta.cli.transfer.Format;
import aitta.cli.transfer.Import;
import aitta.cli.transfer.Selection;
import aitta.cli.transfer.SkippedRecords;
import aitta.cli.transfer.Transfers;
import aitta.client.AittaClient;
import aitta.server.backup.StoppedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta export}: writes a bucket to a file. */
@Command(
    name = "export",
    description = {
      "Export a bucket to a file or to standard output.",
      "After a failure, run the same command again to resume the export.",
      "The export contains every key that exists for its whole duration. Keys that are"
          + " created or deleted meanwhile may be missing.",
      "The export fails unless a majority of the owners of every range is up to date."
    })
public final class ExportCommand extends ClientSubcommand {
  @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.")
  private String bucket;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "Output file; omit it or use - for standard output, which cannot be resumed.")
  private @Nullable Path file;

  @Option(
      names = "--format",
      paramLabel = "FORM",
      description =
          "File format: ndjson or tar (default: from the extension of FILE, otherwise"
              + " ndjson).")
  private @Nullable Format format;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Export only keys with this prefix.")
  private @Nullable String prefix;

  @Option(names = "--verify", description = "Read the file back and compare it with the cluster.")
  private boolean verify;

  @Option(
      names = "--partial",
      description =
          "In an emergency, export from a single owner of each range. Keys of an eventual bucket"
              + " may then be missing or outdated.")
  private boolean partial;

  @Option(names = "--restart", description = "Start over, and overwrite an earlier export.")
  private boolean restart;

  @Option(
      names = "--checkpoint",
      paramLabel = "FILE",
      description = "File that records the progress (default: FILE.checkpoint).")
  private @Nullable Path checkpoint;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "Read the data directory of a stopped node instead of the cluster. The directory is not"
              + " changed. This needs a FILE, and cannot be resumed.")
  private @Nullable Path dataDir;

  @Mixin private KeyNames names;
  @Mixin private ProgressOptions progress;

  @Override
  protected boolean needsRing() {
    return dataDir == null;
  }

  @Override
  protected boolean reportsUnreachableNodes() {
    return dataDir == null;
  }

  @Override
  protected int run(AittaClient client) throws IOException, InterruptedException {
    Path target = file == null || file.toString().equals("-") ? null : file;
    byte[] begin = names.parseIfGiven(prefix, this);
    Format form = format != null ? format : Format.of(target == null ? "" : target.toString());
    if (form.isTable()) {
      throw usageError(
          "export supports only ndjson and tar, because csv and tsv cannot represent all"
              + " stored data");
    }
    ProgressBar bar = progress.bar(console(), "export", "keys");
    if (target != null && target.toString().matches(".*[.]t?gz")) {
      throw usageError(
          "export does not compress its output; omit FILE and use a pipe: | gzip > " + file);
    }
    if (partial && (verify || dataDir != null)) {
      throw usageError("--partial cannot be combined with --verify or --data-dir");
    }
    if (dataDir != null) {
      if (target == null || checkpoint != null) {
        throw usageError("--data-dir needs a FILE, and cannot be combined with --checkpoint");
      }
      return exportDirectory(client, form, begin, bar);
    }
    Export export = new Export(client, validBucket(bucket), form, begin, partial, bar);
    if (partial) {
      printNotice("aitta: with --partial, keys may be missing or outdated");
    }
    if (target == null) {
      if (verify) {
        throw usageError("--verify needs a FILE to read back");
      }
      export.to(console().strictOutput());
      return ExitCodes.OK;
    }
    Path checkpointFile = checkpoint != null ? checkpoint : Transfers.checkpointPath(target);
    String refusal = export.to(target, checkpointFile, restart);
    if (refusal != null) {
      throw usageError(refusal);
    }
    return report(client, form, begin, export.items());
  }

  private int exportDirectory(
      AittaClient client, Format form, byte @Nullable [] begin, ProgressBar bar)
      throws IOException, InterruptedException {
    if (Files.exists(file) && !(restart && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))) {
      throw usageError(file + " exists already; --restart overwrites a regular file");
    }
    Selection keys = new Selection(validBucket(bucket), begin == null ? new byte[0] : begin, null);
    List<String> damage = new ArrayList<>();
    StoppedNode node =
        new StoppedNode(
            Objects.requireNonNull(dataDir), key -> keys.target(key) != null, damage::add);
    long items = new DirectoryExport(node, form, bar).to(Objects.requireNonNull(file));
    damage.forEach(what -> printNotice("aitta: damaged data was skipped: " + what));
    int code = report(client, form, begin, items);
    return damage.isEmpty() ? code : ExitCodes.FAILED;
  }

  /** Verifies the file if that was requested, prints the result, and returns the exit code. */
  private int report(AittaClient client, Format form, byte @Nullable [] begin, long items)
      throws IOException {
    long different = verify ? countDifferences(client, form) : 0;
    record Document(
        String bucket, @Nullable String prefix, long keys, boolean verified, long different) {}
    String encoded = begin == null ? null : KeyText.encode(begin);
    printTable(
        List.of("BUCKET", "KEYS", "VERIFIED", "DIFFERENT"),
        List.of(row(bucket, items, verify ? "yes" : "no", different)),
        new Document(bucket, encoded, items, verify, different));
    return different == 0 ? ExitCodes.OK : ExitCodes.FAILED;
  }

  /** Compares the exported file with the cluster and returns the number of keys that differ. */
  private long countDifferences(AittaClient client, Format form) throws IOException {
    ProgressBar bar = progress.bar(console(), "compare", "keys");
    Import check = new Import(client, bucket, form, false, new SkippedRecords(null), bar);
    check.compare(file, console().in());
    if (check.different() > 0) {
      printNotice(
          "aitta: in the file and the cluster, these keys are different: "
              + String.join(" ", check.shown()));
    }
    return check.different();
  }
}
