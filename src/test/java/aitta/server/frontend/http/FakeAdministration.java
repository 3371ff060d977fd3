package aitta.server.frontend.http;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.server.frontend.backend.Administration;
import aitta.server.store.backup.BackupCoordinator;
import aitta.server.store.backup.restore.RestoreBatch;
import aitta.server.store.backup.restore.RestoreIntake;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/** Fake with backups of one node that end at once. */
public final class FakeAdministration implements Administration {
  public final Map<String, BackupReport> backups = new ConcurrentHashMap<>();
  public final Map<String, String> settings =
      new ConcurrentHashMap<>(Map.of("repair.rate", "16MiB", "repair.concurrency", "2"));
  public final Queue<RestoreBatch> restored = new ConcurrentLinkedQueue<>();
  public volatile boolean merged;
  public volatile RuntimeException changesFail;
  public volatile RestoreIntake.Outcome restore = new RestoreIntake.Outcome.Done(0);
  public volatile Function<RestoreBatch, CompletionStage<RestoreIntake.Outcome>> intake;

  @Override
  public CompletionStage<BackupCoordinator.Started> startBackup(String name) {
    BackupReport.Node node =
        new BackupReport.Node(
            "n1", BackupReport.State.DONE, "2026-11-27T10:00:00Z", 7, "/b/" + name + "/n1", null);
    BackupReport report =
        new BackupReport(name, BackupReport.State.DONE, "2026-11-27T10:00:00Z", 7, List.of(node));
    boolean isNew = backups.putIfAbsent(name, report) == null;
    return CompletableFuture.completedFuture(
        isNew
            ? new BackupCoordinator.Started(report, null)
            : new BackupCoordinator.Started(null, "it is there"));
  }

  @Override
  public CompletionStage<BackupCoordinator.Started> schedule(String name, BackupSchedule schedule) {
    settings.put("backup.schedule", schedule == null ? "" : schedule.toString());
    BackupReport report = new BackupReport(name, BackupReport.State.RUNNING, null, 0, List.of());
    return CompletableFuture.completedFuture(new BackupCoordinator.Started(report, null));
  }

  @Override
  public CompletionStage<BackupReport> backup(String name) {
    return CompletableFuture.completedFuture(backups.get(name));
  }

  @Override
  public Map<String, String> settings() {
    return new TreeMap<>(settings);
  }

  @Override
  public CompletionStage<Map<String, String>> changeSettings(Map<String, String> changes) {
    if (changesFail != null) {
      return CompletableFuture.failedFuture(changesFail);
    }
    settings.putAll(changes);
    return CompletableFuture.completedFuture(settings());
  }

  @Override
  public CompletionStage<RestoreIntake.Outcome> restore(RestoreBatch batch, boolean merge) {
    merged = merge;
    restored.add(batch);
    return intake == null ? CompletableFuture.completedFuture(restore) : intake.apply(batch);
  }
}
