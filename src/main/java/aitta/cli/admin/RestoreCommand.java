package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.ClusterReport;
import aitta.api.ProblemType;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.output.ProgressBar;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.KeyNames;
import aitta.cli.transfer.Restorer;
import aitta.cli.transfer.Selection;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import aitta.server.backup.format.TimeSpan;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.support.config.BackupLocation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta restore}: writes a backup into a cluster. */
@Command(
    name = "restore",
    description = {
      "Restore a cluster or one bucket from a backup.",
      "By default, the whole backup is restored into an empty cluster of any size: all"
          + " keys with their siblings, types and timestamps, and the bucket properties. In"
          + " a new cluster, values keep their ETag and Last-Modified, and their contexts"
          + " stay valid.",
      "With --bucket, one bucket is restored into a running cluster. Keys that were"
          + " deleted since the backup come back as new versions. A bucket that is in use keeps"
          + " its properties.",
      "The backup is verified first. Nothing is changed if it is damaged or lacks the"
          + " requested data."
    })
public final class RestoreCommand extends ClientSubcommand {
  private static final int MAX_BUCKETS_SHOWN = 20;

  /**
   * How far {@code --at} may be after the end of the backup. Users may pass the time that {@code
   * aitta backup} printed, which can be slightly later than the time in the backup's file name.
   */
  private static final Duration TIME_TOLERANCE = Duration.ofSeconds(1);

  @Parameters(
      arity = "1..*",
      paramLabel = "FOLDER",
      description =
          "Backup directories of all nodes, or directories that contain them, such as"
              + " AITTA_BACKUP_DIR/NAME. For a backup in object storage, give"
              + " s3://BUCKET/PREFIX/NAME, and set AWS_ENDPOINT_URL, AWS_REGION and the"
              + " credentials as on the nodes.")
  private List<String> locations;

  private List<BackupStorage> folders = List.of();

  @Option(
      names = "--merge",
      description =
          "Restore even if the target cluster or bucket already has keys. In eventual buckets, a"
              + " key that was overwritten or deleted after the backup keeps its newer state; the"
              + " output counts such keys in the column COVERED. A deleted key comes back if its"
              + " tombstone has been collected. In strong buckets, the backup's objects replace the"
              + " current ones.")
  private boolean merge;

  @Option(
      names = "--partial",
      description =
          "Restore even if the backup files of some nodes are missing. Writes that only"
              + " those nodes stored are not restored.")
  private boolean partial;

  @Option(
      names = "--from-range",
      paramLabel = "N",
      description = "Resume a failed restore at this range. The target need not be empty.")
  private @Nullable Integer fromRange;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Restore the state at this time, such as 2026-12-21T10:15:00Z (default: the"
              + " latest state). Requires a backup that was started with --every.")
  private @Nullable Instant at;

  @Option(names = "--bucket", paramLabel = "BUCKET", description = "Restore only this bucket.")
  private @Nullable String bucket;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Restore only keys with this prefix; requires --bucket.")
  private @Nullable String prefix;

  @Option(
      names = "--as",
      paramLabel = "BUCKET",
      description = "Restore into a bucket with this name; requires --bucket.")
  private @Nullable String as;

  @Mixin private KeyNames keys;

  @Option(names = "--no-verify", description = "Skip the check of the whole backup.")
  private boolean noVerify;

  @Option(
      names = "--verify-only",
      description =
          "Verify the backup and show its buckets and the time span that it covers. Needs no"
              + " cluster and restores nothing.")
  private boolean verifyOnly;

  @Mixin private ProgressOptions progress;

  @Override
  protected boolean needsRing() {
    return !verifyOnly;
  }

  @Override
  protected int run(AittaClient client) throws IOException {
    if (bucket == null && (prefix != null || as != null)) {
      throw usageError("--prefix and --as require --bucket");
    }
    if ("".equals(prefix)) {
      throw usageError("--prefix must not be empty; omit it to restore the whole bucket");
    }
    if (verifyOnly && noVerify) {
      throw usageError("--verify-only and --no-verify contradict each other; give only one");
    }
    folders = locations.stream().map(this::storageAt).toList();
    byte[] start = keys.parseIfGiven(prefix, this);
    Selection selection =
        new Selection(
            bucket, start == null ? new byte[0] : start, as == null ? null : validBucket(as));
    try (SavedCluster backup = SavedCluster.open(folders, at)) {
      String refusal = refusalOfBackup(backup, selection);
      if (refusal == null && !verifyOnly) {
        refusal = refusalOfCluster(client, selection);
      }
      if (refusal != null) {
        printNotice("aitta: " + refusal);
        return ExitCodes.FAILED;
      }
      if (!noVerify) {
        verify(backup);
      }
      return verifyOnly ? describe(backup) : restore(client, backup, selection);
    }
  }

  private BackupStorage storageAt(String location) {
    try {
      // A restore uploads nothing, so it never uses the directory for temporary files.
      return BackupStorage.at(
          BackupLocation.parse(location), Path.of(System.getProperty("java.io.tmpdir")));
    } catch (IllegalArgumentException e) {
      throw usageError("'" + BackupLocation.withoutCredentials(location) + "' " + e.getMessage());
    }
  }

  /** Returns why the backup cannot provide what was asked for, or null if it can. */
  private @Nullable String refusalOfBackup(SavedCluster backup, Selection selection)
      throws IOException {
    if (!backup.missing().isEmpty() && !partial) {
      return "the files of "
          + String.join(", ", backup.missing())
          + " are missing from the backup and may contain writes that no other node stored;"
          + " --partial continues without them";
    }
    if (!backup.incompleteRanges().isEmpty() && !partial) {
      return ("the backup lacks the strong buckets of the ranges %s, or their latest writes, because"
              + " no owner had a complete copy; --partial continues without them")
          .formatted(backup.incompleteRanges());
    }
    if (fromRange != null && (fromRange < 0 || fromRange >= backup.ranges())) {
      return "--from-range is %d, but the backup has the ranges 0 to %d"
          .formatted(fromRange, backup.ranges() - 1);
    }
    TimeSpan span = at == null ? null : backup.span();
    if (span != null && Objects.requireNonNull(at).isAfter(span.until().plus(TIME_TOLERANCE))) {
      return "the backup covers the period %s, which does not include %s; omit --at to restore its latest state"
          .formatted(span, at);
    }
    if (bucket == null) {
      return null;
    }
    Map<String, Long> contents = contentsUnlessFound(selection);
    return contents == null
        ? null
        : "the backup has no live keys%s in bucket '%s', so nothing was restored; it contains %s"
            .formatted(
                prefix == null ? "" : " with the prefix '" + prefix + "'", bucket, list(contents));
  }

  /**
   * Searches the backup for a key that is selected for the restore, and counts the live keys of
   * each bucket along the way. The backup is reopened, because an open continuous backup can be
   * iterated only once.
   *
   * @param wanted the keys to search for, or null to only count
   * @return null if a wanted live key was found; otherwise the number of live keys by bucket
   */
  private @Nullable Map<String, Long> contentsUnlessFound(@Nullable Selection wanted)
      throws IOException {
    Map<String, Long> contents = new TreeMap<>();
    long now = System.currentTimeMillis();
    boolean[] isFound = {false};
    try (SavedCluster backup = SavedCluster.open(folders, at)) {
      for (int range = 0; range < backup.ranges() && !isFound[0]; range++) {
        backup.visit(
            range,
            warning -> {}, // Ignore warnings here, because the restore itself reports them.
            entry -> {
              if (entry.siblings().hasLive(now)) {
                contents.merge(entry.key().bucket(), 1L, Long::sum);
                isFound[0] |= wanted != null && wanted.target(entry.key()) != null;
              }
            });
      }
    }
    return isFound[0] ? null : contents;
  }

  private static String list(Map<String, Long> contents) {
    String shown =
        contents.entrySet().stream()
            .limit(MAX_BUCKETS_SHOWN)
            .map(one ->
                "'%s' (%d %s)"
                    .formatted(one.getKey(), one.getValue(), one.getValue() == 1 ? "key" : "keys"))
            .collect(Collectors.joining(", "));
    int more = contents.size() - MAX_BUCKETS_SHOWN;
    if (more > 0) {
      return shown + " and " + more + " more buckets; '--verify-only -o json' lists them all";
    }
    return contents.isEmpty() ? "no live keys" : shown;
  }

  /** Returns why the backup cannot be restored into the cluster, or null if it can. */
  private @Nullable String refusalOfCluster(AittaClient client, Selection selection) {
    ClusterReport cluster = client.cluster().status();
    List<String> nodesNotUp =
        cluster.nodes().stream()
            .filter(node -> node.status() != ClusterReport.Status.UP)
            .map(ClusterReport.Node::id)
            .toList();
    if (!nodesNotUp.isEmpty()) {
      return "a restore needs all nodes, but these are not up: " + String.join(", ", nodesNotUp);
    }
    if (merge || fromRange != null) {
      return null;
    }
    if (bucket != null) {
      String target = selection.target(bucket);
      return Restorer.hasKeys(client, target, selection.prefix())
          ? ("bucket '%s' is not empty%s: name another bucket with --as, delete these keys first with"
                  + " 'aitta bucket delete-keys', or merge with --merge")
              .formatted(target, prefix == null ? "" : " under the prefix '" + prefix + "'")
          : null;
    }
    try (Stream<String> buckets = client.buckets().list(null)) {
      String some =
          buckets
              .filter(one -> Restorer.hasKeys(client, one, new byte[0]))
              .findFirst()
              .orElse(null);
      return some == null
          ? null
          : "the cluster is not empty: it has a bucket '"
              + some
              + "'; restore one bucket with --bucket, or merge with --merge";
    }
  }

  private void verify(SavedCluster backup) throws IOException {
    ProgressBar bar = progress.bar(console(), "verify " + backup.name(), "shares");
    for (int share = 0; share < backup.shares(); share++) {
      bar.update(share, share, backup.shares());
      backup.verify(share);
      if (verifyOnly) {
        backup.verifyOtherTimes(share);
      }
    }
    bar.end(backup.shares());
  }

  private int describe(SavedCluster backup) throws IOException {
    Map<String, Long> contents = contentsUnlessFound(null);
    List<List<String>> rows = new ArrayList<>();
    Map<String, Object> spans = new TreeMap<>();
    backup
        .spans()
        .forEach((node, span) -> {
          rows.add(row(node, span.from(), span.until()));
          spans.put(
              node, new TreeMap<>(Map.of("from", "" + span.from(), "until", "" + span.until())));
        });
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("backup", backup.name());
    document.put("nodes", spans);
    document.put("buckets", contents);
    document.put("missing", backup.missing());
    document.put("savedUntil", backup.savedUntil());
    printTable(List.of("NODE", "FROM", "UNTIL"), rows, document);
    printNotice(
        "Backup '%s' can be restored. It contains %s."
            .formatted(backup.name(), list(Objects.requireNonNull(contents))));
    return ExitCodes.OK;
  }

  private int restore(AittaClient client, SavedCluster backup, Selection selection)
      throws IOException {
    ProgressBar bar = progress.bar(console(), "restore " + backup.name(), "keys");
    Restorer restorer =
        new Restorer(client, backup, selection, merge, warning -> printNotice("aitta: " + warning));
    restorer.properties(client.cluster().status().replicas());
    int first = fromRange == null ? 0 : fromRange;
    for (int range = first; range < backup.ranges(); range++) {
      try {
        restorer.run(range);
      } catch (AittaException | IOException e) {
        bar.endLine();
        printNotice("aitta: " + incomplete(e, restorer.written(), range));
        throw e;
      }
      bar.update(restorer.keys(), range + 1 - first, backup.ranges() - first);
    }
    bar.end(restorer.keys());
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("backup", backup.name());
    document.put("keys", restorer.keys());
    document.put("covered", restorer.covered());
    document.put("bytes", restorer.bytes());
    document.put("buckets", restorer.buckets());
    document.put("missing", backup.missing());
    document.put("savedUntil", backup.savedUntil());
    printTable(
        List.of("BACKUP", "AS OF", "KEYS", "COVERED", "BYTES", "BUCKETS"),
        List.of(
            row(
                backup.name(),
                Collections.min(backup.savedUntil().values()),
                restorer.keys(),
                restorer.covered(),
                restorer.bytes(),
                restorer.buckets())),
        document);
    if (restorer.covered() > 0) {
      printNotice(
          ("aitta: %d of %d keys are covered (hidden) by newer versions or deletes; to get their saved"
                  + " values, restore their bucket under another name with --bucket and --as")
              .formatted(restorer.covered(), restorer.keys()));
    }
    return ExitCodes.OK;
  }

  /** Formats a message that says how much a failed restore has written and how to complete it. */
  private static String incomplete(Exception failure, long written, int nextRange) {
    boolean needsStrongBucket =
        failure instanceof RefusedException refused
            && refused.type().orElse(null) == ProblemType.STRONG_BUCKET_REQUIRED;
    return needsStrongBucket
        ? ("the restore is incomplete: %d keys were written before the first field, list or stream;"
                + " use --bucket and --as to restore that bucket under a new name")
            .formatted(written)
        : ("the restore is incomplete: at least %d keys were written; repeat the same command with"
                + " --from-range %d")
            .formatted(written, nextRange);
  }
}
