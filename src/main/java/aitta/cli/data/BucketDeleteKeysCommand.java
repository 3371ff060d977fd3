package aitta.cli.data;

import aitta.api.DeletionReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.option.WaitOptions;
import aitta.cli.output.ProgressBar;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.KeyNames;
import aitta.client.AittaClient;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta bucket delete-keys}: deletes keys by prefix. */
@Command(
    name = "delete-keys",
    description = {
      "Delete all keys of a bucket, or the keys with a prefix.",
      "The deletion runs in the background on the cluster, and the command waits for"
          + " it to complete. It cannot be undone.",
      "Exit code 6 means that --wait expired; the deletion continues in the background."
    })
final class BucketDeleteKeysCommand extends ClientSubcommand {
  @Parameters(paramLabel = "BUCKET", description = "The bucket.")
  private String bucket;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Delete only keys with this prefix.")
  private @Nullable String prefix;

  @Option(names = "--all", description = "Delete all keys of the bucket.")
  private boolean all;

  @Mixin private KeyNames names;

  @Mixin private WaitOptions waiting;
  @Mixin private ProgressOptions progress;

  @Override
  protected int run(AittaClient client) throws InterruptedException {
    if (all == (prefix != null)) {
      throw usageError("specify the keys to delete with either --prefix KEY or --all");
    }
    if (prefix != null && prefix.isEmpty()) {
      throw usageError("--prefix must not be empty; use --all to delete all keys");
    }
    String statusUrl =
        prefix == null
            ? client.buckets().deleteAllKeys(validBucket(bucket))
            : client.buckets().deleteKeys(validBucket(bucket), names.parse(prefix, this));
    if (statusUrl == null || !waiting.isWanted()) {
      printNotice(
          "the deletion has started"
              + (statusUrl == null ? "" : "; its progress is at " + statusUrl));
      return ExitCodes.OK;
    }
    ProgressBar bar = progress.bar(console(), "delete", "keys");
    DeletionReport[] now = new DeletionReport[1];
    boolean over =
        waiting.until(() -> {
          now[0] = client.buckets().deletion(statusUrl);
          bar.heldUpBy(Stream.ofNullable(now[0].detail()).toList());
          bar.update(now[0].deleted(), 0, 0);
          return now[0].state() != DeletionReport.State.RUNNING;
        });
    if (over && now[0].state() == DeletionReport.State.DONE) {
      bar.end(now[0].deleted());
      return ExitCodes.OK;
    }
    bar.endLine();
    String why = now[0].detail() == null ? "" : ": " + now[0].detail();
    printNotice(
        "aitta: "
            + (over
                ? "the deletion failed"
                : "the deletion is not complete; it continues, and its progress is at " + statusUrl)
            + why);
    return over ? ExitCodes.FAILED : ExitCodes.UNAVAILABLE;
  }
}
