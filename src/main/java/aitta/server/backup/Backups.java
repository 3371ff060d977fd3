package aitta.server.backup;

import aitta.api.Alert;
import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.text.DurationText;
import aitta.api.wire.BackupList;
import aitta.core.model.ExplainedFailure;
import aitta.server.backup.continuous.ContinuousBackup;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.full.BackupCoordinator;
import aitta.server.backup.full.BackupSteps;
import aitta.server.backup.full.BackupSteps.Action;
import aitta.server.backup.full.BackupSteps.Step;
import aitta.server.backup.full.BackupSteps.StepResponse;
import aitta.server.backup.full.BackupThreads;
import aitta.server.backup.full.NodeBackup;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.support.concurrent.Daemons;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point for backups and restores. It starts them on an operator's request, and takes part
 * in the backups that other nodes coordinate. This class is thread-safe.
 */
public final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
  private static final long CLEANUP_SECONDS = 15;

  private final ActorSystem<?> system;
  private final NodeContext node;
  private final BackupStorage root;
  private final ControlPlane control;
  private final NodeBackup backup;
  private final ContinuousBackup continuous;
  private final ScheduledExecutorService cleanupThread = Daemons.scheduler("aitta-backup-cleanup");
  private final BackupThreads threads = new BackupThreads();
  private final BackupCoordinator coordinator;
  private final FormerShares former;
  private final RestoreIntake intake;
  private volatile boolean isStarted;
  private boolean isCleanupFailing;

  public Backups(
      ActorSystem<?> system,
      NodeContext node,
      NodeIdentity identity,
      BackupSource source,
      ControlPlane control,
      RestoreIntake intake) {
    this.system = system;
    this.node = node;
    root = BackupStorage.at(node.settings().backupDir().absolute(), node.directory().path());
    this.control = control;
    this.intake = intake;
    InstantSource agreed = () -> Instant.ofEpochMilli(intake.peers().clusterClock().millis());
    Clock clock = agreed.withZone(ZoneOffset.UTC);
    Supplier<@Nullable BackupSchedule> schedules = node.runtimeSettings()::backupSchedule;
    backup = new NodeBackup(root, identity, source, clock, control.timeLimits().backupPrepare());
    continuous = new ContinuousBackup(root, identity, schedules, source, clock);
    coordinator =
        new BackupCoordinator(
            control,
            (wait, look) -> system.scheduler().scheduleOnce(wait, look, system.executionContext()));
    for (Action action : Action.values()) {
      control.on(action.topic(), step -> runStep(action, step));
    }
    former = new FormerShares(root, control::members);
    BackupCatalog catalog =
        new BackupCatalog(
            root,
            identity.node(),
            backup,
            continuous,
            former,
            schedules,
            task -> threads.submit(task, why -> new BackupCatalog.Listing(null, why)),
            clock,
            control.timeLimits().backupListing());
    control.on(BackupCatalog.TOPIC, none -> catalog.respond());
    control.on(
        RestoreIntake.SECRETS,
        secrets ->
            storeSecrets(system, node.keeper(), secrets, control.timeLimits().restoreSecrets()));
  }

  /**
   * Enables backups on this node. Call this method only after the journal has been replayed. After
   * a crash and before the replay, the state store lacks acknowledged writes and may even be older
   * than the last incremental backup.
   */
  public void start() {
    isStarted = true;
    continuous.start();
    // The first cleanup also reports a wrong endpoint or wrong credentials.
    cleanupThread.scheduleWithFixedDelay(this::cleanUp, 0, CLEANUP_SECONDS, TimeUnit.SECONDS);
  }

  /** Stops all backup work of this node, without waiting for the storage. */
  public void close() {
    continuous.close();
    cleanupThread.shutdownNow();
    backup.close();
  }

  private CompletionStage<StepResponse> runStep(Action action, Step step) {
    if (!isStarted && action != Action.REPORT) {
      return CompletableFuture.completedStage(
          BackupSteps.failed("the node is still starting; try again in a moment"));
    }
    var response =
        threads.submit(
            () -> BackupSteps.execute(backup, this::status, action, step), BackupSteps::failed);
    return BackupSteps.inTime(response, backup, action, step, control.timeLimits());
  }

  /**
   * Frees the space that interrupted backups still use: unfinished uploads in the storage, and the
   * checkpoints of a backup that has timed out. It has its own thread, because the storage can
   * hang.
   */
  private void cleanUp() {
    try {
      backup.abortIfStalled();
      root.discardAbandonedFiles(node.settings().node().id().value());
      isCleanupFailing = false;
    } catch (IOException | RuntimeException | LinkageError e) {
      if (!isCleanupFailing && !cleanupThread.isShutdown()) {
        LOG.warn("backup cleanup failed and will be retried: {}", ExplainedFailure.explain(e));
      }
      isCleanupFailing = true;
    }
  }

  /**
   * Stores another cluster's secrets, so that this node accepts the context tokens of restored
   * keys. Never blocks.
   *
   * @return an empty result once the secrets are on disk, or otherwise the reason for the failure
   */
  public static CompletionStage<Optional<String>> storeSecrets(
      ActorSystem<?> system,
      ActorRef<RingKeeper.Command> keeper,
      RestoreIntake.Secrets request,
      Duration timeout) {
    return AskPattern.<RingKeeper.Command, String>ask(
            keeper,
            replyTo -> new RingKeeper.AddSecrets(request.secrets(), replyTo),
            timeout,
            system.scheduler())
        .exceptionally(Throwable::toString)
        .thenApply(problem -> problem.isEmpty() ? Optional.empty() : Optional.of(problem));
  }

  private NodeBackup.@Nullable Status status(String name) throws IOException {
    BackupReport.Node share = continuous.report(name);
    return share != null ? new NodeBackup.Status(share) : backup.status(name);
  }

  /**
   * Returns whether a backup still needs the range's tombstones, so that their garbage collection
   * has to wait.
   */
  public boolean needsTombstones(RangeMessage.ApproveCollection approve) {
    return backup.isRunning() || !continuous.mayCollect(approve.range(), approve.number());
  }

  /** Returns the problems of this node's backups. Never blocks. */
  public List<Alert> alerts() {
    return Stream.concat(continuous.alert().stream(), backup.alert().stream()).toList();
  }

  public NodeBackup oneTime() {
    return backup;
  }

  public ContinuousBackup continuous() {
    return continuous;
  }

  public CompletionStage<BackupCoordinator.Started> startBackup(String name) {
    BackupSchedule schedule = node.runtimeSettings().backupSchedule();
    return schedule != null && schedule.name().equals(name)
        ? conflict("continuous backup '" + name + "' already has this name; choose another")
        : coordinator.begin(name);
  }

  public CompletionStage<BackupCoordinator.Started> schedule(
      String name, @Nullable BackupSchedule schedule) {
    BackupSchedule now = node.runtimeSettings().backupSchedule();
    if (now != null && !now.name().equals(name)) {
      String other =
          "continuous backup '%s' already runs every %s"
              .formatted(now.name(), DurationText.format(now.every()));
      return conflict(other + "; stop it first");
    }
    if (now != null) {
      return changeSchedule(name, schedule);
    }
    return coordinator
        .report(name)
        .thenCompose(report -> {
          if (report == null && schedule == null) {
            return conflict("there is no backup '" + name + "', so nothing was stopped");
          }
          // Only a one-time backup has a start time.
          boolean isOneTime = report != null && report.started() != null;
          return isOneTime && report.state() != BackupReport.State.FAILED
              ? conflict(
                  "'" + name + "' is a one-time backup, which cannot be stopped or continued")
              : changeSchedule(name, schedule);
        });
  }

  private static CompletionStage<BackupCoordinator.Started> conflict(String reason) {
    return CompletableFuture.completedStage(new BackupCoordinator.Started(null, reason));
  }

  private CompletionStage<BackupCoordinator.Started> changeSchedule(
      String name, @Nullable BackupSchedule schedule) {
    String value = schedule == null ? "" : schedule.toString();
    return node.changeSettings(
            Map.of(RuntimeSetting.BACKUP_SCHEDULE.key(), value), system.scheduler())
        .thenCompose(done -> coordinator.report(name))
        .thenApply(report -> BackupCoordinator.started(name, report));
  }

  /** Reports the progress of a backup. The result is null if no node knows the backup. */
  public CompletionStage<BackupReport> backup(String name) {
    return coordinator.report(name).thenCompose(this::withFormerShares);
  }

  private CompletionStage<BackupReport> withFormerShares(@Nullable BackupReport report) {
    if (report == null || report.state() != BackupReport.State.PARTIAL) {
      return CompletableFuture.completedStage(report);
    }
    long millis = control.timeLimits().backupReport().toMillis();
    return threads
        .submit(() -> former.addTo(report), why -> report)
        .toCompletableFuture()
        .completeOnTimeout(report, millis, TimeUnit.MILLISECONDS);
  }

  public CompletionStage<BackupList> list() {
    return BackupCatalog.list(control);
  }

  public CompletionStage<RestoreIntake.Outcome> restore(RestoreBatch batch, boolean merge) {
    return intake.restore(batch, merge);
  }
}
