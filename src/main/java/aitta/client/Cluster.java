package aitta.client;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.ClusterReport;
import aitta.api.DurationText;
import aitta.api.KeyText;
import aitta.api.LocateReport;
import aitta.api.LossReport;
import aitta.api.MovePlan;
import aitta.api.RepairReport;
import aitta.api.RestoreReport;
import aitta.api.RingReport;
import aitta.client.transport.CompletionStages;
import aitta.client.transport.Dispatcher;
import aitta.client.transport.HttpCall;
import aitta.client.transport.HttpCall.Repeat;
import aitta.client.transport.TargetBuilder;
import aitta.core.model.Key;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Reports and administration of the cluster. With access control, changes need the role {@code
 * admin}.
 */
public final class Cluster {
  /** Time for a report: a node may have to ask others. */
  private static final Duration REPORT = Duration.ofSeconds(5);

  private static final Duration CHANGE = Duration.ofSeconds(10);

  private final Dispatcher dispatcher;

  Cluster(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** Returns the nodes, and the ranges that are moving. */
  public ClusterReport status() {
    return report(TargetBuilder.at("/v1/cluster"), ClusterReport.class);
  }

  /** Returns the owners of all ranges. */
  public RingReport ring() {
    return report(TargetBuilder.at("/v1/cluster/ring"), RingReport.class);
  }

  /** Returns the owners and fallback nodes of a key. */
  public LocateReport locate(Key key) {
    TargetBuilder target =
        TargetBuilder.at("/v1/cluster/locate").with("bucket", key.bucket()).with("key", key.name());
    return report(target, LocateReport.class);
  }

  /** Returns the anti-entropy status of each range. */
  public RepairReport repairs() {
    return report(TargetBuilder.at("/v1/cluster/repair"), RepairReport.class);
  }

  /**
   * Starts anti-entropy now; {@link #repairs} returns its progress.
   *
   * @param range null for all
   */
  public void repair(Integer range) {
    accepted(TargetBuilder.at("/v1/cluster/repair").with("range", range), Repeat.HARMLESS);
  }

  /**
   * Lets a range continue with the remaining data, where too few caught-up owners are left for
   * good. Then starts anti-entropy.
   *
   * @param range null for all {@link #lostRanges}
   */
  public LossReport acceptLoss(Integer range) {
    TargetBuilder target =
        TargetBuilder.at("/v1/cluster/repair").with("range", range).with("accept-loss", true);
    HttpCall call = HttpCall.change("POST", target.toString(), Repeat.HARMLESS).patient(CHANGE);
    return sent(call, LossReport.class);
  }

  /**
   * The ranges of which nobody can be reached who has caught up, for which {@link #acceptLoss} can
   * accept a loss; changes nothing.
   */
  public RepairReport lostRanges() {
    return dryRun(
        TargetBuilder.at("/v1/cluster/repair").with("accept-loss", true), RepairReport.class);
  }

  /**
   * Begins a backup on all nodes; what was acknowledged before is in it. {@link #backupStatus}
   * tells how far it is.
   *
   * @param name 1 to 128 characters of {@code A-Z a-z 0-9 . _ -}, not used by an earlier backup
   */
  public BackupReport backup(String name) {
    return backup(Map.of("name", name), Repeat.HARMFUL);
  }

  /**
   * Begins a continuous backup, or changes it: each node saves what has changed, again and again.
   * {@link #backupStatus} tells up to when each has saved everything.
   */
  public BackupReport backup(BackupSchedule schedule) {
    Map<String, String> fields =
        Map.of(
            "name", schedule.name(),
            "every", DurationText.format(schedule.every()),
            "keep", DurationText.format(schedule.keep()));
    return backup(fields, Repeat.HARMLESS);
  }

  /** Returns the schedule of the continuous backup; null if there is none. */
  public BackupSchedule backupSchedule() {
    JsonNode settings = report(TargetBuilder.at("/v1/cluster/settings"), JsonNode.class);
    return BackupSchedule.parse(settings.path("backup.schedule").asText());
  }

  /** Ends a continuous backup; what is saved stays. */
  public BackupReport stopBackup(String name) {
    return backup(Map.of("name", name, "stop", true), Repeat.HARMLESS);
  }

  private BackupReport backup(Map<String, ?> fields, Repeat repeat) {
    HttpCall call =
        HttpCall.change("POST", "/v1/cluster/backup", repeat).patient(CHANGE).withJson(fields);
    return sent(call, BackupReport.class);
  }

  /**
   * Returns the progress of a backup.
   *
   * @throws aitta.client.error.RefusedException if no reachable node knows it
   */
  public BackupReport backupStatus(String name) {
    return report(TargetBuilder.at("/v1/cluster/backup/" + segment(name)), BackupReport.class);
  }

  /**
   * Restores a part of a backup, without waiting for it. Idempotent.
   *
   * @param piece as created by {@code aitta.server.store.backup.restore.RestoreBatch}
   * @param merge whether newer versions and tombstones in eventual buckets win over the backup
   */
  public CompletionStage<RestoreReport> restore(byte[] piece, boolean merge) {
    HttpCall call =
        HttpCall.change("POST", "/v1/cluster/restore?merge=" + merge, Repeat.HARMLESS)
            .patient(CHANGE)
            .with("Content-Type", "application/octet-stream")
            .with(piece);
    return dispatcher
        .send(call)
        .thenApply(reply -> ResultParser.json(call, reply, RestoreReport.class));
  }

  /** Lets a node hand off its data, then stop. It disappears from {@link #status} when done. */
  public void leave(String node) {
    leave(node, false);
  }

  /**
   * Lets a node leave.
   *
   * @param force even if fewer than N nodes would be left
   */
  public void leave(String node, boolean force) {
    accepted(member(node, "leave").with("force", force ? "true" : null), Repeat.HARMFUL);
  }

  /**
   * Removes a dead node for good; the others re-create its replicas.
   *
   * @param force even if it is alive, or fewer than N nodes would be left
   */
  public void remove(String node, boolean force) {
    accepted(member(node, "remove").with("force", force ? "true" : null), Repeat.HARMFUL);
  }

  /** Returns the ranges that {@link #leave} would move; changes nothing. */
  public MovePlan planLeave(String node, boolean force) {
    return dryRun(member(node, "leave").with("force", force ? "true" : null), MovePlan.class);
  }

  /** Returns the ranges that {@link #remove} would move; changes nothing. */
  public MovePlan planRemove(String node, boolean force) {
    return dryRun(member(node, "remove").with("force", force ? "true" : null), MovePlan.class);
  }

  private static TargetBuilder member(String node, String what) {
    return TargetBuilder.at("/v1/cluster/nodes/" + segment(node) + "/" + what);
  }

  private static String segment(String name) {
    return KeyText.encode(name.getBytes(StandardCharsets.UTF_8));
  }

  private <T> T dryRun(TargetBuilder target, Class<T> type) {
    HttpCall call =
        HttpCall.change("POST", target.with("dry-run", "true").toString(), Repeat.READ)
            .patient(CHANGE);
    return sent(call, type);
  }

  private void accepted(TargetBuilder target, Repeat repeat) {
    HttpCall call = HttpCall.change("POST", target.toString(), repeat).patient(CHANGE);
    CompletionStages.await(
        dispatcher.send(call).thenAccept(reply -> ResultParser.expect(call, reply, 202)));
  }

  private <T> T report(TargetBuilder target, Class<T> type) {
    HttpCall call = HttpCall.read(target.toString()).patient(REPORT);
    return sent(call, type);
  }

  private <T> T sent(HttpCall call, Class<T> type) {
    return CompletionStages.await(
        dispatcher.send(call).thenApply(reply -> ResultParser.json(call, reply, type)));
  }
}
