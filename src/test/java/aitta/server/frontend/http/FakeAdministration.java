package aitta.server.frontend.http;

import static aitta.server.frontend.http.FakeStore.given;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.ClusterReport;
import aitta.api.LeaderReport;
import aitta.api.LocateReport;
import aitta.api.LossReport;
import aitta.api.MetricsReport;
import aitta.api.MovePlan;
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
import aitta.server.store.admin.Administration;
import aitta.server.store.admin.MemberOutcome;
import aitta.server.store.admin.PlanOutcome;
import aitta.server.store.admin.QuotaOutcome;
import aitta.server.support.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.apache.pekko.Done;

/**
 * A fake {@link Administration} for a single node, with canned reports and backups that complete
 * immediately.
 */
public final class FakeAdministration implements Administration {
  public final Map<String, BackupReport> backups = new ConcurrentHashMap<>();
  public final Map<String, String> settings =
      new ConcurrentHashMap<>(Map.of("repair.rate", "16MiB", "repair.concurrency", "2"));
  public final Queue<RestoreBatch> restored = new ConcurrentLinkedQueue<>();
  public volatile boolean merged;
  public volatile RuntimeException changesFail;
  public volatile RestoreIntake.Outcome restore = new RestoreIntake.Outcome.Done(0);
  public volatile Function<RestoreBatch, CompletionStage<RestoreIntake.Outcome>> intake;

  /**
   * The address that the node advertises. Commands connect to it, so it must be the address of the
   * test's own server. Until there is one, it has port 0, on which nothing can listen.
   */
  volatile String address = "127.0.0.1:0";

  private final FakeStore store;

  FakeAdministration(FakeStore store) {
    this.store = store;
  }

  @Override
  public CompletionStage<NodeReply<ClusterReport>> cluster() {
    ClusterReport.Node node =
        new ClusterReport.Node(
            "n1",
            address,
            address,
            "default",
            1.0,
            ClusterReport.Status.UP,
            "1.0.0",
            "0123456789ab",
            128,
            3,
            4,
            0,
            Map.of("n2", 17L),
            0,
            false,
            0,
            null,
            null,
            null,
            "*",
            null,
            "serving",
            List.of());
    return given(
        new ClusterReport(
            "n1",
            3,
            128,
            7,
            List.of(node),
            List.of(),
            List.of(),
            List.of(),
            "3",
            List.of(),
            upgrade()));
  }

  @Override
  public CompletionStage<NodeReply<ClusterReport.Upgrade>> finalizeUpgrade() {
    store.memberChanges.add("finalize");
    return given(upgrade());
  }

  private static ClusterReport.Upgrade upgrade() {
    return new ClusterReport.Upgrade(2, 3, List.of("n2", "n3"));
  }

  @Override
  public CompletionStage<NodeReply<RingReport>> ring() {
    if (store.notReady != null) {
      return CompletableFuture.completedFuture(new NodeReply.NotReady<>(store.notReady));
    }
    RingReport.Range range =
        new RingReport.Range(17, "0".repeat(32), "f".repeat(32), List.of("n1"), List.of(), 4);
    return given(new RingReport("ring", 7, 3, List.of(range), "3"));
  }

  @Override
  public CompletionStage<NodeReply<LocateReport>> locate(Key key) {
    String hash = key.token().toString();
    return given(new LocateReport(hash, key.range(128), List.of("n1", "n2", "n3"), List.of("n4")));
  }

  @Override
  public CompletionStage<NodeReply<MetricsReport>> metrics(String node, int count) {
    return given(
        node == null || node.equals("n2")
            ? new MetricsReport(9, List.of("x"), List.of(List.of(7.0, (double) count)))
            : null);
  }

  @Override
  public CompletionStage<NodeReply<TopReport>> top(TopReport.Order order, int limit) {
    return given(store.activity().traffic().top(order, key -> key.range(store.ranges)));
  }

  @Override
  public CompletionStage<NodeReply<SlowReport>> slowRequests() {
    return given(new SlowReport(store.activity().slow().entries(), List.of()));
  }

  @Override
  public CompletionStage<NodeReply<ScrubReport>> scrub(boolean starts) {
    return given(
        new ScrubReport(
            List.of(new ScrubReport.Node("n1", starts, null, 1, List.of("ring"), List.of())),
            List.of()));
  }

  @Override
  public CompletionStage<NodeReply<LeaderReport>> leaders() {
    return given(new LeaderReport(List.of(), List.of(), List.of()));
  }

  @Override
  public CompletionStage<NodeReply<StopReport>> okToStop(String node) {
    return given(new StopReport(node, true, List.of(), List.of()));
  }

  @Override
  public CompletionStage<NodeReply<StopReport>> reserveStop(String node) {
    return okToStop(node);
  }

  @Override
  public CompletionStage<NodeReply<Boolean>> cancelStop(String node) {
    return given(!node.equals("silent"));
  }

  @Override
  public CompletionStage<NodeReply<MemberOutcome>> leave(
      String node, boolean force, boolean dryRun) {
    return change("leave " + node, force, dryRun);
  }

  @Override
  public CompletionStage<NodeReply<MemberOutcome>> cancelLeave(String node) {
    return change("cancel-leave " + node, false, false);
  }

  @Override
  public CompletionStage<NodeReply<MemberOutcome>> remove(
      String node, boolean force, boolean dryRun) {
    if (store.notReady != null) {
      return CompletableFuture.completedFuture(new NodeReply.NotReady<>(store.notReady));
    }
    return change("remove " + node, force, dryRun);
  }

  @Override
  public CompletionStage<NodeReply<ReplicationReport>> replication() {
    return given(reportOn(ReplicationPlan.of(3)));
  }

  @Override
  public CompletionStage<NodeReply<PlanOutcome>> setPlan(ReplicationPlan plan, boolean dryRun) {
    store.memberChanges.add("plan " + plan + (dryRun ? ", dry" : ""));
    return given(
        plan.replicas() > 9
            ? new PlanOutcome.Refused("too few nodes")
            : new PlanOutcome.Accepted(reportOn(plan)));
  }

  private static ReplicationReport reportOn(ReplicationPlan plan) {
    return new ReplicationReport(
        plan.toString(),
        plan.replicas(),
        7,
        List.of(new ReplicationReport.Region("*", 3)),
        List.of(
            new ReplicationReport.Node(
                "n1", "default", "*", 128, 0, 0, 128, 4, 4, 1.0, 1024L, 3072L, 8192L)),
        128,
        0,
        0,
        List.of(),
        List.of());
  }

  @Override
  public CompletionStage<NodeReply<Done>> repair(int range) {
    store.repairs.add("" + range);
    return given(Done.getInstance());
  }

  @Override
  public CompletionStage<NodeReply<LossReport>> acceptLoss(int range) {
    store.repairs.add(range + " accept loss");
    return given(new LossReport(1, List.of("n3"), List.of("range 3: b/k")));
  }

  @Override
  public CompletionStage<NodeReply<RepairReport>> lostRanges(int range) {
    return given(
        new RepairReport(
            List.of(new RepairReport.Range(range, null, 0, 0, false, List.of("n2"))), List.of()));
  }

  @Override
  public CompletionStage<NodeReply<RepairReport>> repairs() {
    return given(
        new RepairReport(
            List.of(
                new RepairReport.Range(0, "2026-11-22T10:00:00Z", 7, 2, true, List.of()),
                new RepairReport.Range(1, null, 0, 0, false, List.of())),
            List.of()));
  }

  private CompletionStage<NodeReply<MemberOutcome>> change(
      String what, boolean force, boolean dryRun) {
    store.memberChanges.add(what + (force ? " by force" : "") + (dryRun ? ", dry" : ""));
    if (what.endsWith("nobody")) {
      return given(new MemberOutcome.Unknown("no node is named nobody"));
    }
    if (!force && what.endsWith("alive")) {
      return given(new MemberOutcome.Conflict("it is alive"));
    }
    return given(
        dryRun
            ? new MemberOutcome.Planned(
                new MovePlan(
                    List.of(new MovePlan.Move(3, "n1", "n2"), new MovePlan.Move(4, null, "n2")),
                    List.of(),
                    0,
                    List.of()))
            : new MemberOutcome.Started(new MovePlan(List.of(), List.of(), 7, List.of())));
  }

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
  public CompletionStage<BackupList> backups() {
    return CompletableFuture.completedFuture(
        new BackupList(List.copyOf(backups.values()), List.of()));
  }

  @Override
  public Map<String, String> settings() {
    return new TreeMap<>(settings);
  }

  @Override
  public QuotaReport quotas(Principal client) {
    return new QuotaReport(List.of());
  }

  @Override
  public CompletionStage<QuotaOutcome> changeQuota(BucketScope scope, OptionalLong limitBytes) {
    return CompletableFuture.completedFuture(QuotaOutcome.CHANGED);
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
