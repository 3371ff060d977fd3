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
import aitta.core.codec.FeatureLevel;
import aitta.core.model.BucketScope;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Route;
import aitta.server.backup.Backups;
import aitta.server.backup.full.BackupCoordinator;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.request.NodeReply;
import aitta.server.store.activity.ActivityReports;
import aitta.server.store.quota.Quotas;
import aitta.server.store.scrub.Scrubs;
import aitta.server.support.config.TimeLimits;
import aitta.server.support.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The {@link Administration} of a running node. Any node can serve any administrative request. */
public final class ClusterAdministration implements Administration {
  /** The components that exist only once the node has joined a ring. */
  public record Services(
      MemberAdmin members,
      Route.Routes routes,
      NodeReports reports,
      RepairReports repairs,
      ReplicaReports replicas,
      ActivityReports activity,
      Backups backups,
      Scrubs scrubs,
      Rollbacks rollbacks,
      Quotas quotas) {}

  /** Stands in for the control plane before it has started. A removal sends no requests. */
  private record NoPeers(TimeLimits timeLimits) implements ControlRequests {
    @Override
    public Set<NodeId> members() {
      return Set.of();
    }

    @Override
    public boolean isReachable(NodeId node) {
      return false;
    }

    @Override
    public <Q, R> CompletionStage<ControlOutcome<R>> ask(
        NodeId node, Topic<Q, R> topic, Q request, int millis) {
      throw new IllegalStateException("this node has not opened its data");
    }
  }

  private final NodeContext node;
  private final Supplier<Services> services;
  private final StopReservation reservation;
  private final IntFunction<MetricsReport> ownMetrics;
  private final Supplier<List<ClusterReport.State>> ownStates;

  private final ActorSystem<?> system;
  private final Map<String, String> startScripts;

  /**
   * Creates the administration interface.
   *
   * @param services called only while the node is ready
   * @param ownMetrics takes a count, and returns that many of this node's latest metric samples
   */
  public ClusterAdministration(
      ActorSystem<?> system,
      NodeContext node,
      Supplier<Services> services,
      StopReservation reservation,
      IntFunction<MetricsReport> ownMetrics,
      Supplier<List<ClusterReport.State>> ownStates) {
    this.node = node;
    this.services = services;
    this.reservation = reservation;
    this.ownMetrics = ownMetrics;
    this.ownStates = ownStates;
    this.system = system;
    this.startScripts = StartScripts.nextTo(node.settings().node().dataDir());
  }

  @Override
  public CompletionStage<NodeReply<ClusterReport>> cluster() {
    if (node.readiness().get().awaitsMembers()) {
      ClusterView view = node.view().get();
      NodeReports reports = noReports();
      reports.states().observe(view, id -> id.equals(view.self()) ? Phase.SERVING : Phase.UNKNOWN);
      reports.states().put(new StateReports.Announcement(view.self().value(), ownStates.get()));
      return given(Reports.cluster(view, reports, startScripts));
    }
    return report(view -> Reports.cluster(view, services.get().reports(), startScripts));
  }

  @Override
  public CompletionStage<NodeReply<ClusterReport.Upgrade>> finalizeUpgrade() {
    return whenReady(
        () -> services.get().members().finalizeUpgrade(Reports.upgrade(node.view().get())));
  }

  @Override
  public CompletionStage<NodeReply<RingReport>> ring() {
    return node.readiness().get().awaitsMembers()
        ? given(Reports.ring(node.view().get()))
        : report(Reports::ring);
  }

  @Override
  public CompletionStage<NodeReply<LocateReport>> locate(Key key) {
    return report(view -> Reports.locate(key, services.get().routes().of(key)));
  }

  @Override
  public CompletionStage<NodeReply<MetricsReport>> metrics(@Nullable String id, int count) {
    ClusterView view = node.view().get();
    if (id == null || id.equals(view.self().value())) {
      return CompletableFuture.completedFuture(new NodeReply.Given<>(ownMetrics.apply(count)));
    }
    Optional<NodeId> peer =
        view.peers().keySet().stream().filter(one -> one.value().equals(id)).findFirst();
    return peer.isEmpty()
        ? report(any -> null)
        : unlessNotReady(() -> services.get().activity().metrics(peer.get(), count));
  }

  @Override
  public CompletionStage<NodeReply<TopReport>> top(TopReport.Order order, int limit) {
    return whenReady(() -> services.get().activity().top(order, limit));
  }

  @Override
  public CompletionStage<NodeReply<SlowReport>> slowRequests() {
    return whenReady(() -> services.get().activity().slow());
  }

  @Override
  public CompletionStage<NodeReply<ScrubReport>> scrub(boolean starts) {
    return whenReady(() -> services.get().scrubs().ask(starts));
  }

  @Override
  public CompletionStage<NodeReply<LeaderReport>> leaders() {
    return whenReady(() -> services.get().replicas().leaders());
  }

  @Override
  public CompletionStage<NodeReply<StopReport>> okToStop(String id) {
    return ofMember(id, replicas -> replicas.okToStop(id));
  }

  @Override
  public CompletionStage<NodeReply<StopReport>> reserveStop(String id) {
    if (id.equals(node.settings().node().id().value()) && !node.readiness().get().ready()) {
      // No check counts on a node that is not ready, and its cluster may never form.
      StopReport report = new StopReport(id, true, List.of(), List.of());
      return reservation
          .claim(() -> CompletableFuture.completedStage(report))
          .thenApply(NodeReply.Given::new);
    }
    return ofMember(id, replicas -> replicas.reserveStop(id));
  }

  @Override
  public CompletionStage<NodeReply<Boolean>> cancelStop(String id) {
    return ofMember(id, replicas -> replicas.cancelStop(id));
  }

  private <T> CompletionStage<NodeReply<T>> ofMember(
      String id, Function<ReplicaReports, CompletionStage<T>> request) {
    return whenReady(() ->
        node.view().get().knownRing().members().keySet().stream()
                .anyMatch(member -> member.value().equals(id))
            ? request.apply(services.get().replicas())
            : CompletableFuture.completedFuture(null));
  }

  @Override
  public CompletionStage<NodeReply<MemberOutcome>> leave(String id, boolean force, boolean dryRun) {
    return whenReady(() -> services.get().members().leave(id, force, dryRun));
  }

  @Override
  public CompletionStage<NodeReply<MemberOutcome>> cancelLeave(String id) {
    return whenReady(() -> services.get().members().cancelLeave(id));
  }

  @Override
  public CompletionStage<NodeReply<MemberOutcome>> remove(
      String id, boolean force, boolean dryRun) {
    if (node.readiness().get().awaitsMembers()) {
      return new MemberAdmin(
              node.view(), noReports(), node.keeper(), new NoPeers(node.timeLimits()), system)
          .remove(id, force, dryRun)
          .thenApply(NodeReply.Given::new);
    }
    return whenReady(() -> services.get().members().remove(id, force, dryRun));
  }

  /** Status reports arrive only once the node has opened its data. */
  private static NodeReports noReports() {
    return new NodeReports(System::nanoTime);
  }

  private static <T> CompletionStage<NodeReply<T>> given(T value) {
    return CompletableFuture.completedFuture(new NodeReply.Given<>(value));
  }

  @Override
  public CompletionStage<NodeReply<ReplicationReport>> replication() {
    return report(view -> replicationAdmin(view).report());
  }

  @Override
  public CompletionStage<NodeReply<PlanOutcome>> setPlan(ReplicationPlan plan, boolean dryRun) {
    return whenReady(() -> replicationAdmin(node.view().get()).set(plan, dryRun));
  }

  private ReplicationAdmin replicationAdmin(ClusterView view) {
    return new ReplicationAdmin(
        view,
        services.get().reports(),
        change -> services.get().members().change(change).thenApply(RingKeeper.ChangeResult::ring));
  }

  @Override
  public CompletionStage<NodeReply<Done>> repair(int range) {
    return report(view -> {
      services.get().repairs().repair(range);
      return Done.getInstance();
    });
  }

  @Override
  public CompletionStage<NodeReply<LossReport>> acceptLoss(int range) {
    return whenReady(() ->
        services
            .get()
            .replicas()
            .survey()
            .thenApply(survey -> services.get().repairs().acceptLoss(range, survey))
            .thenCompose(report ->
                range == RepairRequestHandler.ALL
                    ? services.get().rollbacks().acceptAll().thenApply(done -> report)
                    : CompletableFuture.completedStage(report)));
  }

  @Override
  public CompletionStage<NodeReply<RepairReport>> lostRanges(int range) {
    return whenReady(
        () -> services.get().repairs().lost(range, services.get().replicas().survey()));
  }

  @Override
  public CompletionStage<NodeReply<RepairReport>> repairs() {
    return whenReady(() -> services.get().repairs().report());
  }

  @Override
  public CompletionStage<BackupCoordinator.Started> startBackup(String name) {
    return services.get().backups().startBackup(name);
  }

  @Override
  public CompletionStage<BackupCoordinator.Started> schedule(
      String name, @Nullable BackupSchedule schedule) {
    return services.get().backups().schedule(name, schedule);
  }

  @Override
  public CompletionStage<BackupReport> backup(String name) {
    return services.get().backups().backup(name);
  }

  @Override
  public CompletionStage<BackupList> backups() {
    return services.get().backups().list();
  }

  @Override
  public Map<String, String> settings() {
    return node.runtimeSettings().values();
  }

  @Override
  public CompletionStage<Map<String, String>> changeSettings(Map<String, String> changes) {
    return node.changeSettings(changes, system.scheduler());
  }

  @Override
  public QuotaReport quotas(Principal client) {
    return services.get().quotas().report(client);
  }

  @Override
  public CompletionStage<QuotaOutcome> changeQuota(BucketScope scope, OptionalLong limitBytes) {
    if (limitBytes.isPresent() && !node.view().get().level().includes(FeatureLevel.FIFTH)) {
      return CompletableFuture.completedFuture(QuotaOutcome.NEEDS_UPGRADE);
    }
    return node.buckets().changeQuota(scope, limitBytes).thenApply(done -> QuotaOutcome.CHANGED);
  }

  @Override
  public CompletionStage<RestoreIntake.Outcome> restore(RestoreBatch batch, boolean merge) {
    return services.get().backups().restore(batch, merge);
  }

  private <T> CompletionStage<NodeReply<T>> report(Function<ClusterView, T> report) {
    return whenReady(() -> CompletableFuture.completedFuture(report.apply(node.view().get())));
  }

  private <T> CompletionStage<NodeReply<T>> whenReady(Supplier<CompletionStage<T>> result) {
    return unlessNotReady(() -> result.get().thenApply(NodeReply.Given::new));
  }

  private <T> CompletionStage<NodeReply<T>> unlessNotReady(
      Supplier<CompletionStage<NodeReply<T>>> reply) {
    Readiness readiness = node.readiness().get();
    return readiness.ready()
        ? reply.get()
        : CompletableFuture.completedFuture(new NodeReply.NotReady<>(readiness.reason()));
  }
}
