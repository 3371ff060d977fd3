package aitta.server.node;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.BucketProperty;
import aitta.api.ClusterReport;
import aitta.api.DeletionReport;
import aitta.api.ExplainReport;
import aitta.api.LocateReport;
import aitta.api.LossReport;
import aitta.api.MetricsReport;
import aitta.api.RepairReport;
import aitta.api.RingReport;
import aitta.core.feed.FeedCursors;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.core.version.ContextTokens;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.cluster.settings.SettingsClient;
import aitta.server.frontend.http.HttpServer;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.settings.ServerNames;
import aitta.server.frontend.metrics.NodeMetrics;
import aitta.server.frontend.redis.RedisPorts;
import aitta.server.store.Store;
import aitta.server.store.admin.Administration;
import aitta.server.store.admin.ConsistencyChange;
import aitta.server.store.admin.MemberAdmin;
import aitta.server.store.admin.MemberOutcome;
import aitta.server.store.admin.Reports;
import aitta.server.store.admin.StartScripts;
import aitta.server.store.backup.full.BackupCoordinator;
import aitta.server.store.backup.restore.RestoreBatch;
import aitta.server.store.backup.restore.RestoreIntake;
import aitta.server.store.feed.FeedOutcome;
import aitta.server.store.feed.FeedRequest;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.config.Settings;
import aitta.server.support.metrics.MetricsHistory;
import aitta.server.support.security.Protection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Servers of a node for clients: HTTP, and Redis if wanted. Pass requests to the other parts. */
public final class HttpFront implements Part, Store, Administration {
  private static final Duration STOPS = Duration.ofMillis(3500);

  private record Tokens(List<byte[]> secrets, ContextTokens codec, FeedCursors cursors) {}

  /** Keys explained at a time: each takes the values of all their replicas. */
  private static final int EXPLAINED = 4;

  private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(3);

  private final Settings settings;
  private final Supplier<DataPlane> dataPlane;
  private final NodeMetrics metrics;
  private final Protection protection;
  private final Semaphore explaining = new Semaphore(EXPLAINED);
  private NodeContext context;
  private volatile Map<String, String> startScripts;
  private volatile HttpServer edge;
  private volatile RedisPorts redis;
  private volatile MemberAdmin members;
  private volatile SettingsClient settingsClient;
  private volatile Tokens tokens;

  /**
   * @param dataPlane current data plane; null before it is made
   */
  public HttpFront(
      Settings settings,
      Supplier<DataPlane> dataPlane,
      NodeMetrics metrics,
      Protection protection) {
    this.settings = settings;
    this.dataPlane = dataPlane;
    this.metrics = metrics;
    this.protection = protection;
  }

  @Override
  public CompletionStage<Done> start(ActorContext<?> guardian, NodeContext node) {
    context = node;
    startScripts = StartScripts.beside(settings.node().dataDir());
    HttpServerSettings edgeSettings =
        new HttpServerSettings(
            settings.cluster().bind(),
            settings.http().port(),
            settings.ring().replicas(),
            settings.limits().maxValueBytes(),
            settings.request().timeout(),
            settings.http().maxRequestsInFlight(),
            settings.http().maxBytesInFlight(Runtime.getRuntime().maxMemory()),
            HEAD_TIMEOUT,
            settings.http().bodyTimeout(),
            settings.http().minBodyRate(),
            settings.http().maxConnections(),
            settings.http().idleTimeout(),
            settings.http().maxUriLength(),
            settings.limits().maxContextBytes(),
            settings.http().streamTimeout(),
            new ServerNames(
                Set.of(settings.cluster().host(), settings.node().id().value()),
                settings.http().serverNames()));
    ActorSystem<?> system = guardian.getSystem();
    settingsClient =
        new SettingsClient(node.runtimeSettings(), node.settingsKeeper(), system.scheduler());
    members = new MemberAdmin(context.view(), context.keeper(), system);
    return HttpServer.bind(system, edgeSettings, this, metrics, protection)
        .thenApply(
            bound -> {
              edge = bound;
              redis =
                  RedisPorts.bind(
                      system,
                      settings,
                      this,
                      () -> data().channels(),
                      protection,
                      node.view(),
                      this::leaders,
                      metrics);
              metrics.observe(
                  () -> new NodeReadings(node, bound, redis.traffic(), system, dataPlane.get()),
                  system.dispatchers().lookup(DispatcherSelector.blocking()));
              Supervision.every(system, MetricsHistory.INTERVAL, metrics::remember);
              return Done.getInstance();
            });
  }

  @Override
  public CompletionStage<Outcome> submit(Request request, Caller caller) {
    return submitNow(request, caller)
        .whenComplete(
            (outcome, defect) -> {
              if (defect == null) {
                metrics.ended(request, outcome);
              }
            });
  }

  private CompletionStage<Outcome> submitNow(Request request, Caller caller) {
    DataActors data = data();
    if (data == null) {
      return CompletableFuture.completedFuture(new Outcome.NotReady("this node is starting"));
    }
    data.throttling().requested();
    return data.engines().submit(request, caller);
  }

  @Override
  public void release(long client, boolean isGone) {
    DataActors data = data();
    if (data != null) {
      data.engines().release(client, isGone);
    }
  }

  private List<NodeId> leaders() {
    DataActors data = data();
    return data == null ? List.of() : data.leadership().ofAllRanges();
  }

  /** Actors on the data; null before there is a ring. */
  private DataActors data() {
    return dataPlane.get().actors();
  }

  @Override
  public CompletionStage<ListOutcome> list(ListRequest request) {
    return data().listings().list(request);
  }

  @Override
  public CompletionStage<FeedOutcome> follow(FeedRequest request) {
    return data().feeds().follow(request);
  }

  @Override
  public CompletionStage<NodeReply<DeletionReport>> startDeletion(
      String bucket, String prefix, String to) {
    return data().deletions().start(bucket, prefix, to);
  }

  @Override
  public CompletionStage<NodeReply<DeletionReport>> deletion(String id) {
    return data().deletions().progress(id);
  }

  @Override
  public BucketProperties properties(String bucket) {
    return context.buckets().propertiesOf(bucket);
  }

  @Override
  public CompletionStage<NodeReply<BucketProperties>> changeProperties(
      String bucket, BucketUpdate change) {
    BucketProperty unknown = change.unknownAt(context.view().get().level());
    if (unknown != null) {
      return CompletableFuture.completedFuture(
          new NodeReply.NotReady<>(
              "some nodes do not know the property '" + unknown.label() + "' yet; upgrade them"));
    }
    ConsistencyChange consistency = data().consistency();
    return consistency.isFor(bucket, change)
        ? consistency.run(bucket, change)
        : context.buckets().change(bucket, change).thenApply(NodeReply.Given::new);
  }

  @Override
  public ContextTokens tokens() {
    return codecs().codec();
  }

  @Override
  public FeedCursors feedCursors() {
    return codecs().cursors();
  }

  private Tokens codecs() {
    List<byte[]> secrets = context.view().get().secrets();
    Tokens known = tokens;
    if (known == null || known.secrets() != secrets) {
      known =
          new Tokens(
              secrets,
              new ContextTokens(secrets, settings.limits().maxContextBytes()),
              new FeedCursors(secrets.get(0)));
      tokens = known;
    }
    return known;
  }

  @Override
  public String notReadyBecause() {
    Readiness readiness = context.readiness().get();
    return readiness.ready() ? null : readiness.reason();
  }

  @Override
  public CompletionStage<NodeReply<ClusterReport>> cluster() {
    return reply(view -> Reports.cluster(view, data().reports(), startScripts));
  }

  @Override
  public CompletionStage<NodeReply<RingReport>> ring() {
    return reply(Reports::ring);
  }

  @Override
  public CompletionStage<NodeReply<LocateReport>> locate(Key key) {
    return reply(view -> Reports.locate(key, data().routes().of(key)));
  }

  @Override
  public CompletionStage<NodeReply<MetricsReport>> metrics(String node, int count) {
    if (node == null || node.equals(context.view().get().self().value())) {
      return CompletableFuture.completedFuture(new NodeReply.Given<>(metrics.history(count)));
    }
    String reason = notReadyBecause();
    if (reason != null) {
      return CompletableFuture.completedFuture(new NodeReply.NotReady<>(reason));
    }
    return context.view().get().peers().keySet().stream()
        .filter(peer -> peer.value().equals(node))
        .findFirst()
        .map(peer -> data().metrics(peer, count))
        .orElse(CompletableFuture.completedFuture(new NodeReply.Given<>(null)));
  }

  @Override
  public CompletionStage<NodeReply<MemberOutcome>> leave(
      String node, boolean force, boolean dryRun) {
    return whenReady(() -> members.leave(node, force, dryRun));
  }

  @Override
  public CompletionStage<NodeReply<MemberOutcome>> remove(
      String node, boolean force, boolean dryRun) {
    return whenReady(() -> members.remove(node, force, dryRun));
  }

  private <T> CompletionStage<NodeReply<T>> whenReady(Supplier<CompletionStage<T>> answer) {
    String reason = notReadyBecause();
    return reason != null
        ? CompletableFuture.completedFuture(new NodeReply.NotReady<>(reason))
        : answer.get().thenApply(NodeReply.Given::new);
  }

  @Override
  public Administration administration() {
    return this;
  }

  @Override
  public CompletionStage<BackupCoordinator.Started> startBackup(String name) {
    return data().backups().startBackup(name);
  }

  @Override
  public CompletionStage<BackupCoordinator.Started> schedule(String name, BackupSchedule schedule) {
    return data().backups().schedule(name, schedule);
  }

  @Override
  public CompletionStage<BackupReport> backup(String name) {
    return data().backups().backup(name);
  }

  @Override
  public Map<String, String> settings() {
    return context.runtimeSettings().values();
  }

  @Override
  public CompletionStage<Map<String, String>> changeSettings(Map<String, String> changes) {
    return settingsClient.change(changes);
  }

  @Override
  public CompletionStage<RestoreIntake.Outcome> restore(RestoreBatch batch, boolean merge) {
    return data().backups().restore(batch, merge);
  }

  @Override
  public int ranges() {
    return settings.ring().ranges();
  }

  @Override
  public CompletionStage<NodeReply<Done>> repair(int range) {
    return reply(
        view -> {
          data().repairs().repair(range);
          return Done.getInstance();
        });
  }

  @Override
  public CompletionStage<NodeReply<LossReport>> acceptLoss(int range) {
    return whenReady(() -> data().repairs().acceptLoss(range));
  }

  @Override
  public CompletionStage<NodeReply<RepairReport>> lostRanges(int range) {
    return whenReady(() -> data().repairs().lost(range));
  }

  @Override
  public CompletionStage<NodeReply<RepairReport>> repairs() {
    return whenReady(() -> data().repairs().report());
  }

  @Override
  public CompletionStage<NodeReply<ExplainReport>> explain(Key key, Duration timeout) {
    String reason = notReadyBecause();
    if (reason != null) {
      return CompletableFuture.completedFuture(new NodeReply.NotReady<>(reason));
    }
    if (!explaining.tryAcquire()) {
      return CompletableFuture.completedFuture(
          new NodeReply.NotReady<>("this node explains " + EXPLAINED + " keys already; try again"));
    }
    Route route = data().routes().of(key);
    long expiryMillis = properties(key.bucket()).expiryMillis(System.currentTimeMillis());
    return data()
        .explain(route, key, (int) timeout.toMillis())
        .thenApply(replicas -> Reports.explain(key, route, replicas, expiryMillis))
        .whenComplete((report, failure) -> explaining.release())
        .thenApply(NodeReply.Given::new);
  }

  private <T> CompletionStage<NodeReply<T>> reply(Function<ClusterView, T> report) {
    return whenReady(() -> CompletableFuture.completedFuture(report.apply(context.view().get())));
  }

  @Override
  public CompletionStage<Done> stop() {
    HttpServer bound = edge;
    if (bound == null) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    return redis == null // a port of theirs was in use
        ? bound.stop(STOPS)
        : redis.stop(STOPS).thenCombine(bound.stop(STOPS), (one, other) -> other);
  }

  @Override
  public void close() {
    // its actors end with the actor system
  }
}
