package aitta.cli.admin;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.option.WaitOptions;
import aitta.cli.output.Columns;
import aitta.cli.output.ProgressBar;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import aitta.client.Cluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta backup}: makes a backup of the whole cluster. */
@Command(
    name = "backup",
    description = {
      "Back up the whole cluster, once or continuously.",
      "Each node writes the data that it stores to its AITTA_BACKUP_DIR, which is a"
          + " directory or s3://BUCKET/PREFIX. The command waits for all nodes and prints the paths. The backup contains every write"
          + " acknowledged before it started.",
      "With --every, the nodes keep writing incremental backups, which 'aitta restore"
          + " --at' uses for point-in-time recovery. Without NAME, the command shows the age"
          + " of each node's latest incremental backup.",
      "To check a backup and see the time span that it covers, use 'aitta restore"
          + " --verify-only'.",
      "Exit code 1 means that the backup is incomplete. Exit code 6 means that --wait"
          + " expired; the backup continues in the background."
    })
public final class BackupCommand extends ClientSubcommand {
  @Parameters(arity = "0..1", paramLabel = "NAME", description = "Name of the backup.")
  private @Nullable String name;

  @Option(names = "--status", description = "Only show the progress of an existing backup.")
  private boolean statusOnly;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "Write an incremental backup at this interval, such as 1m (minimum: 1s).")
  private @Nullable Duration every;

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      description =
          "How far back a restore can go. A running backup keeps its value; a new one gets 7d.")
  private @Nullable Duration keep;

  @Option(names = "--stop", description = "Stop a continuous backup that was started with --every.")
  private boolean stop;

  @Mixin private WaitOptions waiting;
  @Mixin private ProgressOptions progress;

  @Override
  protected int run(AittaClient client) throws InterruptedException {
    boolean isScheduled = every != null || keep != null;
    if (isScheduled && stop || statusOnly && (isScheduled || stop)) {
      throw usageError("give only one of --status, --stop and a schedule (--every, --keep)");
    }
    if (name == null && (isScheduled || stop)) {
      throw usageError("NAME is missing; --every, --keep and --stop need the name of the backup");
    }
    if (name == null) {
      BackupSchedule schedule = client.cluster().backupSchedule();
      if (schedule == null) {
        printNotice(
            "aitta: no continuous backup is running; start one with 'aitta backup NAME"
                + " --every 1m'");
        return ExitCodes.FAILED;
      }
      name = schedule.name();
      statusOnly = true;
    }
    statusOnly |= stop;
    return backUp(client, name);
  }

  private int backUp(AittaClient client, String name) throws InterruptedException {
    BackupReport[] now = {begin(client, name)};
    boolean finished = isOver(now[0]);
    if (!statusOnly && waiting.isWanted()) {
      ProgressBar bar = progress.bar(console(), "backup " + name, "nodes");
      finished =
          waiting.until(() -> {
            now[0] = client.cluster().backupStatus(name);
            bar.heldUpBy(nodes(now[0], this::isAwaited));
            bar.update(done(now[0]), done(now[0]), now[0].nodes().size());
            return isOver(now[0]);
          });
      bar.end(done(now[0]), finished);
    }
    print(now[0]);
    if (!finished) {
      return statusOnly || !waiting.isWanted() ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
    }
    List<String> unsavedNodes = nodes(now[0], node -> !isSaved(node));
    if (!unsavedNodes.isEmpty()) {
      printNotice(
          "aitta: the backup is incomplete: it lacks the current data of "
              + String.join(", ", unsavedNodes)
              + (every == null ? "" : "; the nodes keep trying, so check again with aitta backup"));
    }
    return unsavedNodes.isEmpty() && !now[0].nodes().isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private BackupReport begin(AittaClient client, String name) {
    Cluster cluster = client.cluster();
    if (!stop && every == null && keep == null) {
      return statusOnly ? cluster.backupStatus(name) : cluster.backup(name);
    }
    BackupSchedule before = cluster.backupSchedule();
    String change = "backup.schedule: " + Objects.toString(before, "none") + " -> ";
    if (stop) {
      BackupReport report = cluster.stopBackup(name);
      printNotice(change + "none");
      return report;
    }
    if (before != null && before.name().equals(name)) {
      every = every == null ? before.every() : every;
      keep = keep == null ? before.keep() : keep;
    } else if (every == null) {
      throw usageError("no continuous backup '" + name + "' is running; add --every to start it");
    }
    var after = new BackupSchedule(name, every, keep == null ? BackupSchedule.DEFAULT_KEEP : keep);
    BackupReport report = keep == null ? cluster.backup(name, every) : cluster.backup(after);
    printNotice(change + after);
    return report;
  }

  private boolean isOver(BackupReport report) {
    return nodes(report, this::isAwaited).isEmpty() && (every == null || !report.nodes().isEmpty());
  }

  /**
   * Returns whether the command must keep waiting for this node. That is the case while the node
   * writes its initial snapshot, and until the node has learned that a continuous backup was
   * started.
   */
  private boolean isAwaited(BackupReport.Node node) {
    return node.state() == BackupReport.State.RUNNING && node.saved() == null
        || node.state() == BackupReport.State.MISSING && every != null;
  }

  private static boolean isSaved(BackupReport.Node node) {
    return node.state() == BackupReport.State.DONE
        || node.state() == BackupReport.State.RUNNING && node.saved() != null;
  }

  private static long done(BackupReport report) {
    return nodes(report, BackupCommand::isSaved).size();
  }

  private static List<String> nodes(BackupReport report, Predicate<BackupReport.Node> which) {
    return report.nodes().stream().filter(which).map(BackupReport.Node::node).toList();
  }

  private static String age(BackupReport.Node node) {
    return node.saved() == null
        ? ""
        : Duration.between(Instant.parse(node.saved()), Instant.now()).toSeconds() + "s";
  }

  private void print(BackupReport report) {
    printTable(
        new Columns<>(report.nodes())
            .add("NODE", node -> node.node())
            .add("STATE", node -> node.state().name().toLowerCase(Locale.ROOT))
            .add("AGE", node -> age(node))
            .add("BYTES", node -> node.bytes())
            .add("PATH", node -> node.path())
            .add("DETAIL", node -> node.detail())
            .report(report));
  }
}
