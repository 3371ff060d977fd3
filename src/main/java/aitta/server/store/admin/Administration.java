package aitta.server.store.admin;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.ClusterReport;
import aitta.api.LocateReport;
import aitta.api.LossReport;
import aitta.api.MetricsReport;
import aitta.api.RepairReport;
import aitta.api.RingReport;
import aitta.core.model.Key;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.store.backup.full.BackupCoordinator;
import aitta.server.store.backup.restore.RestoreBatch;
import aitta.server.store.backup.restore.RestoreIntake;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * Operators' requests about the cluster as a whole. All methods are thread-safe and do not block.
 * Those that do not return a {@link NodeReply} may be called only while the node is ready.
 */
public interface Administration {
  CompletionStage<NodeReply<ClusterReport>> cluster();

  CompletionStage<NodeReply<RingReport>> ring();

  CompletionStage<NodeReply<LocateReport>> locate(Key key);

  /**
   * Last readings of the metrics that the console plots.
   *
   * @param node as the client gave it; null for this node
   * @return a reply of null for an unknown node
   */
  CompletionStage<NodeReply<MetricsReport>> metrics(String node, int count);

  /**
   * Makes a node hand off its data and stop.
   *
   * @param node an id, as the client gave it
   * @param force also where fewer nodes than replicas are left
   * @param dryRun changes nothing, and reports what would move
   */
  CompletionStage<NodeReply<MemberOutcome>> leave(String node, boolean force, boolean dryRun);

  /**
   * Removes a dead node from the cluster for good.
   *
   * @param force also where it is alive, fewer nodes than replicas are left, or ranges lose a
   *     majority of their owners
   */
  CompletionStage<NodeReply<MemberOutcome>> remove(String node, boolean force, boolean dryRun);

  /**
   * Makes the reachable owners compare their replicas now.
   *
   * @param range one of the Q ranges; -1 for all
   */
  CompletionStage<NodeReply<Done>> repair(int range);

  /**
   * Lets a range that waits for lost owners go on with the data that is left.
   *
   * @param range one of the Q ranges; -1 for all {@link #lostRanges}
   */
  CompletionStage<NodeReply<LossReport>> acceptLoss(int range);

  /**
   * The ranges of which nobody can be reached who has caught up: a loss can be accepted for them.
   *
   * @param range the one to look at; -1 for all
   */
  CompletionStage<NodeReply<RepairReport>> lostRanges(int range);

  CompletionStage<NodeReply<RepairReport>> repairs();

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
