package aitta.server.node;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.DurationText;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Ring;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.view.RouteTable;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.cluster.settings.SettingsKeeper;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.persistence.state.StateStore;
import aitta.server.store.backup.BackupSource;
import aitta.server.store.backup.continuous.ContinuousBackup;
import aitta.server.store.backup.full.BackupCoordinator;
import aitta.server.store.backup.full.BackupSteps;
import aitta.server.store.backup.full.BackupThreads;
import aitta.server.store.backup.full.NodeBackup;
import aitta.server.store.backup.restore.RestoreBatch;
import aitta.server.store.backup.restore.RestoreIntake;
import aitta.server.support.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Connects backups and restores to the other parts of a node. */
public final class BackupPlane {
  private static final Duration KEEPER_ANSWERS = Duration.ofSeconds(5);

  private final ActorSystem<?> system;
  private final NodeContext context;
  private final NodeBackup backup;
  private final ContinuousBackup continuous;
  private final BackupCoordinator lead;
  private final RestoreIntake intake;
  private volatile boolean isStarted;

  BackupPlane(
      ActorSystem<?> system,
      NodeContext context,
      StateStore store,
      StartupReplay replay,
      Peers peers,
      RouteTable routes,
      ControlPlane control,
      Function<Request, CompletionStage<Outcome>> requests) {
    this.system = system;
    this.context = context;
    Settings settings = context.settings();
    Ring ring = context.view().get().ring().orElseThrow();
    NodeBackup.Identity identity =
        new NodeBackup.Identity(
            settings.cluster().name(),
            ring.id(),
            settings.node().id().value(),
            ring.ranges(),
            ring.replicas());
    Path root = settings.backup().dir();
    BackupSource source = new BackupSource(store, context, control, replay);
    backup = new NodeBackup(root, identity, source, Clock.systemUTC());
    continuous =
        new ContinuousBackup(
            root,
            identity,
            () -> context.runtimeSettings().backupSchedule(),
            source,
            Clock.systemUTC());
    lead =
        new BackupCoordinator(
            control,
            (wait, look) -> system.scheduler().scheduleOnce(wait, look, system.executionContext()));
    intake =
        new RestoreIntake(
            peers,
            control,
            routes::of,
            () -> context.view().get().secrets(),
            bucket -> context.buckets().propertiesOf(bucket),
            requests);
    BackupThreads threads = new BackupThreads();
    for (String topic : BackupSteps.TOPICS) {
      control.on(
          topic,
          document ->
              isStarted || topic.equals(BackupSteps.REPORT)
                  ? threads.answer(() -> BackupSteps.answer(backup, this::report, topic, document))
                  : CompletableFuture.completedStage(BackupSteps.starting()));
    }
    control.on(RestoreIntake.SECRETS, document -> takeSecrets(system, context.keeper(), document));
  }

  /**
   * Begins to save. Not before the journal is replayed: after a crash the tables are older than
   * what was acknowledged, and perhaps than the last save.
   */
  void start() {
    isStarted = true;
    continuous.start();
  }

  /**
   * Stores the secrets of another ring. Never blocks.
   *
   * @return {@code {}} once they are on disk, else the reason why they are not
   */
  public static CompletionStage<String> takeSecrets(
      ActorSystem<?> system, ActorRef<RingKeeper.Command> keeper, String document) {
    List<byte[]> secrets;
    try {
      secrets = RestoreIntake.secretsOf(document);
    } catch (IOException e) {
      return CompletableFuture.completedStage(e.toString());
    }
    return AskPattern.<RingKeeper.Command, String>ask(
            keeper,
            replyTo -> new RingKeeper.AddSecrets(secrets, replyTo),
            KEEPER_ANSWERS,
            system.scheduler())
        .thenApply(problem -> problem.isEmpty() ? "{}" : problem)
        .exceptionally(Throwable::toString);
  }

  private BackupReport.Node report(String name) throws IOException {
    BackupReport.Node share = continuous.report(name);
    return share != null ? share : backup.report(name);
  }

  /** Whether a backup still needs the tombstones of a range. */
  boolean needs(RangeMessage.ApproveCollection approve) {
    return backup.isRunning() || !continuous.mayCollect(approve.range(), approve.number());
  }

  /** This node's part of the continuous backup, if there is one. */
  ContinuousBackup continuous() {
    return continuous;
  }

  /** Writes restored and re-imported data into this cluster. */
  RestoreIntake intake() {
    return intake;
  }

  public CompletionStage<BackupCoordinator.Started> startBackup(String name) {
    return lead.begin(name);
  }

  public CompletionStage<BackupCoordinator.Started> schedule(String name, BackupSchedule schedule) {
    BackupSchedule now = context.runtimeSettings().backupSchedule();
    if (now != null && !now.name().equals(name)) {
      String other =
          "backup '" + now.name() + "' is saved every " + DurationText.format(now.every());
      return CompletableFuture.completedStage(
          new BackupCoordinator.Started(null, other + "; stop it first"));
    }
    String value = schedule == null ? "" : schedule.toString();
    return changeSettings(Map.of(RuntimeSetting.BACKUP_SCHEDULE.key(), value))
        .thenCompose(done -> lead.report(name))
        .thenApply(report -> BackupCoordinator.started(name, report));
  }

  public CompletionStage<BackupReport> backup(String name) {
    return lead.report(name);
  }

  public Map<String, String> settings() {
    return context.runtimeSettings().values();
  }

  public CompletionStage<Map<String, String>> changeSettings(Map<String, String> changes) {
    return AskPattern.<SettingsKeeper.Command, Map<String, String>>askWithStatus(
            context.settingsKeeper(),
            replyTo -> new SettingsKeeper.Change(SettingsTable.NODES, changes, replyTo),
            KEEPER_ANSWERS,
            system.scheduler())
        .thenApply(said -> settings());
  }

  public CompletionStage<RestoreIntake.Outcome> restore(RestoreBatch batch, boolean merge) {
    return intake.restore(batch, merge);
  }
}
