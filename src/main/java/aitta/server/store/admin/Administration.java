package aitta.server.store.admin;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.ClusterReport;
import aitta.api.LeaderReport;
import aitta.api.LocateReport;
import aitta.api.LossReport;
import aitta.api.MetricsReport;
import aitta.api.QuotaReport;
import aitta.api.RepairReport;
import aitta.api.ReplicationReport;
import aitta.api.RingReport;
import aitta.api.ScrubReport;
import aitta.api.SlowReport;
import aitta.api.StopReport;
import aitta.api.TopReport;
import aitta.api.wire.BackupList;
import aitta.core.model.BucketScope;
import aitta.core.model.Key;
import aitta.core.ring.ReplicationPlan;
import aitta.server.backup.full.BackupCoordinator;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.NoSuchQuotaException;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.support.security.Principal;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Administrative operations on the cluster as a whole. All methods are thread-safe and
 * non-blocking. Methods that do not return a {@link NodeReply} may be called only while the node is
 * ready.
 */
public interface Administration {
  CompletionStage<NodeReply<ClusterReport>> cluster();

  CompletionStage<NodeReply<RingReport>> ring();

  CompletionStage<NodeReply<LocateReport>> locate(Key key);

  /**
   * Returns the latest {@code count} samples of the metrics that the console plots.
   *
   * @param node an unvalidated node id from the client, or null for this node
   * @return a reply whose value is null if the node is unknown
   */
  CompletionStage<NodeReply<MetricsReport>> metrics(@Nullable String node, int count);

  /** Asks all nodes for their busiest keys, buckets, ranges and clients. */
  CompletionStage<NodeReply<TopReport>> top(TopReport.Order order, int limit);

  /** Asks all nodes for their recent slow requests. */
  CompletionStage<NodeReply<SlowReport>> slowRequests();

  /** Returns the state of each node's scrub. With {@code starts}, it first requests a pass. */
  CompletionStage<NodeReply<ScrubReport>> scrub(boolean starts);

  /** Asks all nodes which Raft groups they lead, and how far their followers lag. */
  CompletionStage<NodeReply<LeaderReport>> leaders();

  /**
   * Checks whether every range keeps a caught-up majority of its owners without a node.
   *
   * @param node an unvalidated node id from the client
   * @return a reply whose value is null if the node is unknown
   */
  CompletionStage<NodeReply<StopReport>> okToStop(String node);

  /** Like {@link #okToStop}, but after a success no other node's check counts on this node. */
  CompletionStage<NodeReply<StopReport>> reserveStop(String node);

  /** Undoes {@link #reserveStop}. Returns whether the node confirmed, or null if it is unknown. */
  CompletionStage<NodeReply<Boolean>> cancelStop(String node);

  /**
   * Decommissions a node: the node hands off its data and then stops.
   *
   * @param node an unvalidated node id from the client
   * @param force whether to proceed even if fewer nodes than replicas would remain
   * @param dryRun whether to only report which ranges would move
   */
  CompletionStage<NodeReply<MemberOutcome>> leave(String node, boolean force, boolean dryRun);

  /** Makes a leaving node stay, unless it has finished. The node id is unvalidated. */
  CompletionStage<NodeReply<MemberOutcome>> cancelLeave(String node);

  /**
   * Permanently removes a dead node from the cluster.
   *
   * @param force whether to proceed even if the node is alive, fewer nodes than replicas would
   *     remain, or some ranges would lose a majority of their owners
   */
  CompletionStage<NodeReply<MemberOutcome>> remove(String node, boolean force, boolean dryRun);

  /** Raises the feature level to the newest one, unless the result names nodes to wait for. */
  CompletionStage<NodeReply<ClusterReport.Upgrade>> finalizeUpgrade();

  /** Reports the replication plan, and how far the ranges are from following it. */
  CompletionStage<NodeReply<ReplicationReport>> replication();

  /**
   * Sets the replication plan. The ranges then change their owners in the background.
   *
   * @param dryRun whether to only report what the plan would change
   */
  CompletionStage<NodeReply<PlanOutcome>> setPlan(ReplicationPlan plan, boolean dryRun);

  /**
   * Starts anti-entropy between the reachable owners of a range immediately.
   *
   * @param range a range index, or -1 for all ranges
   */
  CompletionStage<NodeReply<Done>> repair(int range);

  /**
   * Accepts data loss, so that a range that is waiting for lost owners resumes with the remaining
   * data.
   *
   * @param range a range index, or -1 for all {@link #lostRanges}
   */
  CompletionStage<NodeReply<LossReport>> acceptLoss(int range);

  /**
   * Reports the ranges that have no reachable, caught-up replica. These are the candidates for
   * {@link #acceptLoss}.
   *
   * @param range the range to check, or -1 for all ranges
   */
  CompletionStage<NodeReply<RepairReport>> lostRanges(int range);

  CompletionStage<NodeReply<RepairReport>> repairs();

  /**
   * Starts a backup.
   *
   * @param name a backup name that the caller has validated
   */
  CompletionStage<BackupCoordinator.Started> startBackup(String name);

  /**
   * Starts, reschedules or stops the continuous backup with this name.
   *
   * @param schedule the new schedule, or null to stop the backup
   */
  CompletionStage<BackupCoordinator.Started> schedule(
      String name, @Nullable BackupSchedule schedule);

  /** Returns the progress of a backup, or null if no reachable node knows the backup. */
  CompletionStage<BackupReport> backup(String name);

  /** Lists the most recent backups that the reachable nodes have. */
  CompletionStage<BackupList> backups();

  /** Returns the runtime settings in effect on this node, by name. */
  Map<String, String> settings();

  /**
   * Durably changes runtime settings on all nodes.
   *
   * @param changes changes that the caller has validated; an empty value removes a setting
   * @return the settings in effect afterwards; the stage may fail with {@link
   *     TooManySettingsException}, which is reported to the client
   */
  CompletionStage<Map<String, String>> changeSettings(Map<String, String> changes);

  /** Returns the quotas that a client may see, with their usage as this node knows it. */
  QuotaReport quotas(Principal client);

  /**
   * Durably sets a quota on all nodes, or removes it if the limit is empty. The stage may fail with
   * {@link TooManySettingsException} or {@link NoSuchQuotaException}, which are reported to the
   * client.
   */
  CompletionStage<QuotaOutcome> changeQuota(BucketScope scope, OptionalLong limitBytes);

  /**
   * Restores one batch of a backup.
   *
   * @param merge whether newer versions and tombstones in eventual buckets win over the backup
   */
  CompletionStage<RestoreIntake.Outcome> restore(RestoreBatch batch, boolean merge);
}
