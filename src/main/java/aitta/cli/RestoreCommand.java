package aitta.cli;

import static aitta.cli.output.Report.row;

import aitta.api.ClusterReport;
import aitta.api.ProblemType;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.output.ProgressBar;
import aitta.cli.transfer.Restorer;
import aitta.cli.transfer.Selection;
import aitta.client.AittaClient;
import aitta.client.ListedKey;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import aitta.server.backup.SavedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta restore}: writes a backup into a cluster. */
@Command(
    name = "restore",
    description = {
      "Restore a backup into an empty cluster with any number of nodes, ranges and replicas: all"
          + " keys with their siblings, types and times, and the properties of buckets. Contexts"
          + " from before stay valid.",
      "The shares of all nodes are checked first: a damaged one is named, and nothing"
          + " is changed. A restore that failed can be continued with --from-range.",
      "With --bucket, one bucket goes into a running cluster, under another name if need be."
    })
final class RestoreCommand extends ClientVerb {
  @Parameters(
      arity = "1..*",
      paramLabel = "FOLDER",
      description = "Shares of all nodes, or folders with them: AITTA_BACKUP_DIR/NAME.")
  private List<Path> folders;

  @Option(
      names = "--merge",
      description =
          "Also into a cluster that is not empty: versions are merged as after a network"
              + " partition.")
  private boolean merge;

  @Option(
      names = "--partial",
      description = "Also without the shares of some nodes; writes that only they had are missing.")
  private boolean partial;

  @Option(
      names = "--from-range",
      paramLabel = "N",
      defaultValue = "0",
      description = "Continue with this range after a failed run; requires --merge.")
  private int fromRange;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Of a backup that was begun with --every: everything as it was at this time, such as"
              + " 2026-12-21T10:15:00Z; as last saved by default.")
  private Instant at;

  @Option(names = "--bucket", paramLabel = "BUCKET", description = "Only this bucket.")
  private String bucket;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Only keys with this prefix; requires --bucket.")
  private String prefix;

  @Option(
      names = "--as",
      paramLabel = "BUCKET",
      description = "Into a bucket with this name; requires --bucket.")
  private String as;

  @Mixin private KeyNames keys;

  @Option(names = "--no-verify", description = "Skip the check of the whole backup.")
  private boolean noVerify;

  @Mixin private ProgressOptions progress;

  @Override
  boolean asksMuch() {
    return true;
  }

  @Override
  int run(AittaClient client) throws IOException {
    if (bucket == null && (prefix != null || as != null)) {
      throw wrong("--prefix and --as are for one bucket: name it with --bucket");
    }
    try (SavedCluster backup = SavedCluster.open(folders, at)) {
      String refusal = refusal(client, backup);
      if (refusal != null) {
        say("aitta: " + refusal);
        return ExitCodes.FAILED;
      }
      if (!noVerify) {
        verify(backup);
      }
      return restore(client, backup);
    }
  }

  /** Reason why the restore can't begin; null where it can. */
  private String refusal(AittaClient client, SavedCluster backup) {
    if (!backup.missing().isEmpty() && !partial) {
      return "the shares of "
          + String.join(", ", backup.missing())
          + " are missing, and may have writes that no other has; --partial continues without them";
    }
    ClusterReport cluster = client.cluster().status();
    List<String> away =
        cluster.nodes().stream()
            .filter(node -> node.status() != ClusterReport.Status.UP)
            .map(ClusterReport.Node::id)
            .toList();
    if (!away.isEmpty()) {
      return "nodes of the cluster are not up: " + String.join(", ", away);
    }
    if (bucket != null) {
      return merge ? null : refusalOfBucket(client, as == null ? bucket : as);
    }
    try (Stream<String> buckets = client.buckets().list(null)) {
      String some = buckets.findFirst().orElse(null);
      return some == null || merge
          ? null
          : "the cluster is not empty: it has a bucket '" + some + "'; --merge merges both";
    }
  }

  private static String refusalOfBucket(AittaClient client, String target) {
    try (Stream<ListedKey> there = client.buckets().keys(target)) {
      return there.findFirst().isEmpty()
          ? null
          : "bucket '" + target + "' is not empty: name another with --as, or --merge both";
    }
  }

  private void verify(SavedCluster backup) throws IOException {
    ProgressBar bar = progress.bar(console(), "verify " + backup.name(), "shares");
    for (int share = 0; share < backup.shares(); share++) {
      bar.at(share, share, backup.shares());
      backup.verify(share);
    }
    bar.end(backup.shares());
  }

  private int restore(AittaClient client, SavedCluster backup) throws IOException {
    ProgressBar bar = progress.bar(console(), "restore " + backup.name(), "keys");
    byte[] start = keys.typed(prefix, this);
    Selection selection = new Selection(bucket, start == null ? new byte[0] : start, as);
    Restorer restorer =
        new Restorer(client, backup, selection, warning -> say("aitta: " + warning));
    restorer.properties(client.cluster().status().replicas());
    int[] next = {fromRange};
    try {
      restorer.run(
          fromRange,
          (range, keys) -> {
            next[0] = range + 1;
            bar.at(keys, next[0] - fromRange, backup.ranges() - fromRange);
          });
    } catch (AittaException | IOException e) {
      bar.breakOff();
      say("aitta: " + incomplete(e, restorer.written(), next[0]));
      throw e;
    }
    bar.end(restorer.keys());
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("backup", backup.name());
    document.put("keys", restorer.keys());
    document.put("bytes", restorer.bytes());
    document.put("buckets", restorer.buckets());
    document.put("missing", backup.missing());
    document.put("savedUntil", backup.savedUntil());
    printTable(
        List.of("BACKUP", "AS OF", "KEYS", "BYTES", "BUCKETS"),
        List.of(
            row(
                backup.name(),
                Collections.min(backup.savedUntil().values()),
                restorer.keys(),
                restorer.bytes(),
                restorer.buckets())),
        document);
    return ExitCodes.OK;
  }

  /** Says how much a failed restore has written, and how to complete it. */
  private static String incomplete(Exception failure, long written, int nextRange) {
    boolean needsStrongBucket =
        failure instanceof RefusedException refused
            && refused.type().orElse(null) == ProblemType.STRONG_BUCKET_REQUIRED;
    return needsStrongBucket
        ? ("the restore is incomplete: %d keys were written before the first field, list or stream;"
                + " use --bucket and --as to restore that bucket under a new name")
            .formatted(written)
        : ("the restore is incomplete: at least %d keys were written; repeat the same command with"
                + " --merge --from-range %d")
            .formatted(written, nextRange);
  }
}
