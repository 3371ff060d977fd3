package aitta.server.frontend.backend;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.store.backup.BackupCoordinator;
import aitta.server.store.backup.restore.RestoreBatch;
import aitta.server.store.backup.restore.RestoreIntake;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Operators' requests about the cluster as a whole. Nothing here blocks. */
public interface Administration {
  /**
   * Starts a backup.
   *
   * @param name a legal backup name
   */
  CompletionStage<BackupCoordinator.Started> startBackup(String name);

  /**
   * Starts the continuous backup of this name, changes or ends it.
   *
   * @param schedule null to end it
   */
  CompletionStage<BackupCoordinator.Started> schedule(String name, BackupSchedule schedule);

  /** Progress of a backup; null where no reachable node knows it. */
  CompletionStage<BackupReport> backup(String name);

  /** Runtime settings in force on this node, by name. */
  Map<String, String> settings();

  /**
   * Changes settings on all nodes, durably.
   *
   * @param changes already checked; an empty value removes a setting
   * @return the settings then in force; fails with {@link TooManySettingsException}, which the
   *     client is told
   */
  CompletionStage<Map<String, String>> changeSettings(Map<String, String> changes);

  /**
   * Restores one batch of a backup.
   *
   * @param merge whether newer versions and tombstones in eventual buckets win over the backup
   */
  CompletionStage<RestoreIntake.Outcome> restore(RestoreBatch batch, boolean merge);
}
