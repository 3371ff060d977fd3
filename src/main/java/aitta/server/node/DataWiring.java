package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.restarting;

import aitta.api.Alert;
import aitta.api.Build;
import aitta.api.MetricsReport;
import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.strong.BucketSize;
import aitta.server.backup.BackupSource;
import aitta.server.backup.Backups;
import aitta.server.backup.format.BackupHistory;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.control.DiskWatch;
import aitta.server.cluster.control.PhaseExchange;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.ArteryTransport;
import aitta.server.cluster.peer.BulkShedder;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerEndpoint;
import aitta.server.cluster.peer.PeerInbox;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Relays;
import aitta.server.cluster.peer.Responders;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.settings.TransferRates;
import aitta.server.eventual.antientropy.TombstoneCollector;
import aitta.server.eventual.hint.HintedHandoff;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.EventualListing;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.execution.CombinedExecutor;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.execution.RedisCommandLimiter;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.persistence.DiskMonitor;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.table.TableId;
import aitta.server.store.ClusterStore;
import aitta.server.store.KeyExplainer;
import aitta.server.store.PeerRequests;
import aitta.server.store.RequestScope;
import aitta.server.store.ServiceRequests;
import aitta.server.store.activity.Activity;
import aitta.server.store.activity.ActivityReports;
import aitta.server.store.admin.ClusterAdministration;
import aitta.server.store.admin.ConsistencyChange;
import aitta.server.store.admin.MemberAdmin;
import aitta.server.store.admin.NodeReports;
import aitta.server.store.admin.RepairReports;
import aitta.server.store.admin.ReplicaReports;
import aitta.server.store.admin.Rollbacks;
import aitta.server.store.admin.StateReports;
import aitta.server.store.admin.StopReservation;
import aitta.server.store.feed.FeedService;
import aitta.server.store.listing.ListingService;
import aitta.server.store.listing.Listings;
import aitta.server.store.listing.RowLister;
import aitta.server.store.quota.Quotas;
import aitta.server.store.quota.SizeCounters;
import aitta.server.store.quota.UsageExchange;
import aitta.server.store.quota.UsageMeter;
import aitta.server.store.scrub.Scrubber;
import aitta.server.store.scrub.Scrubs;
import aitta.server.store.sharding.DeletionDispatcher;
import aitta.server.store.sharding.DeletionRunner;
import aitta.server.store.sharding.Deletions;
import aitta.server.store.sharding.RangeSteward;
import aitta.server.store.sharding.ShardedEntities;
import aitta.server.strong.replica.Leadership;
import aitta.server.strong.replica.RaftListing;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.strong.routing.StrongExplanation;
import aitta.server.strong.table.RaftSizes;
import aitta.server.strong.table.RaftTables;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.config.Settings;
import aitta.server.support.memory.Account;
import aitta.server.support.throttle.HeapPressure;
import aitta.server.support.throttle.LoadSensor;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/**
 * Connects the storage engines of {@link EngineWiring} to RocksDB and Artery, and creates the
 * services that are built on the engines, such as listings, change feeds and backups.
 */
final class DataWiring {
  /** The connection to the peers, which exists before the other components. */
  record Network(ArteryTransport transport, PeerInbox ordinary, PeerInbox bulk, LoadSensor load) {}

  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  final SharedContext shared;
  final Channels channels;
  final EngineWiring wiring;
  final StartupReplay replay;
  final ControlPlane control;
  final Drain drain;
  final UsageMeter usageMeter;
  final UsageExchange usage;
  final ClusterStore.Services store;
  final ClusterAdministration.Services admin;

  private final ActorContext<?> guardian; // only for use during construction
  private final ActorSystem<?> system;
  private final Executor blocking;
  private final NodeContext node;
  private final Settings settings;
  private final NodeStorage storage;
  private final NodeReports reports;
  private final TransferRates throttling;
  private final RaftTables logTables;
  private final RaftSizes logSizes;
  private volatile Runnable onOwnPhase = () -> {};

  /**
   * Creates and connects the components.
   *
   * @param metrics supplies this node's most recent metric samples when other nodes request them
   */
  DataWiring(
      ActorContext<?> guardian,
      NodeContext node,
      Network network,
      NodeStorage storage,
      NodeClock clock,
      Activity activity,
      Scrubber scrubber,
      StopReservation reservation,
      IntFunction<MetricsReport> metrics) {
    this.guardian = guardian;
    this.node = node;
    this.storage = storage;
    settings = node.settings();
    system = guardian.getSystem();
    blocking = system.dispatchers().lookup(DispatcherSelector.blocking());

    PeerRequests peerRequests = new PeerRequests();
    Relays relays = createRelays(network.transport(), clock);
    shared = connect(network.transport(), relays, peerRequests, clock);
    control = new ControlPlane(shared, settings.request().timeLimits());
    reports = new NodeReports(clock::nanos);
    drain = new Drain(shared, settings.node().drainTime(), settings.node().drainTransferTime());
    throttling = TransferRates.start(system, clock, node.runtimeSettings(), network.load());
    channels = ChannelWiring.start(system, node, shared.peers());

    // The founders of a cluster have no clients yet, and no warm peer.
    shared
        .peers()
        .phases()
        .setOwn(Phase.WARMING_UP, settings.node().warmUpReads() > 0 && !storage.isFresh());
    ClusterMetadata metadata =
        new MembershipMetadata(guardian, node, reports::anyNodeHasRaftLogs, this::backedUpRound);
    wiring = startEngines(metadata);
    logSizes = wiring.logHandoff().sizes();
    logTables = new RaftTables(storage.store(), storage::logTable, wiring::raftEpoch);
    replay = new StartupReplay(system, shared.owners(), wiring.local(), wiring.logs(), logTables);

    usageMeter = createUsageMeter();
    control.on(UsageExchange.TOPIC, blocking, empty -> usageMeter.usage());
    usage =
        new UsageExchange(
            shared.self(),
            shared.owners().ranges(),
            node.buckets().snapshot(),
            usageMeter::usage,
            control,
            blocking);
    store = startStoreServices();
    admin = startAdminServices(activity, scrubber, reservation, metrics);
    wiring.local().router().refuseWhile(network.load()::isStorageStalled);
    watchDisks(node.directory().path());

    PhaseExchange phases = new PhaseExchange(shared.peers(), control, this::onPhaseChanged);
    control.on(
        StateReports.TOPIC,
        announcement -> {
          reports.states().put(announcement);
          return CompletableFuture.completedStage(Topic.Empty.INSTANCE);
        });
    // The inboxes open last, because requests from peers may arrive at once.
    serve(peerRequests);
    openInboxes(network, relays);
    metadata.watch(view -> {
      phases.viewChanged(view);
      observePhases();
    });
    Supervision.every(
        system, DispatcherSelector.defaultDispatcher(), PhaseExchange.INTERVAL, phases::tick);
  }

  private void onPhaseChanged(NodeId id) {
    wiring.logs().wakeAll();
    observePhases();
    Phase phase = shared.peers().phases().of(id);
    if (id.equals(shared.self())) {
      system.executionContext().execute(onOwnPhase); // The caller may hold a lock.
    } else if (phase == Phase.SLOW_DISK) {
      LOG.warn("Node {} {}", id, phase.description());
    }
  }

  synchronized void observePhases() {
    reports.states().observe(node.view().get(), shared.peers().phases()::of);
  }

  void whenOwnPhaseChanges(Runnable listener) {
    onOwnPhase = listener;
  }

  private Relays createRelays(ArteryTransport transport, NodeClock clock) {
    Supervision.every(system, Duration.ofSeconds(10), transport::forgetDeparted);
    return new Relays(
        settings.node().id(),
        clock,
        transport,
        links(node.view()),
        relayed -> node.membership().tell(new Membership.RelayedChanged(relayed)));
  }

  private SharedContext connect(
      ArteryTransport transport, Relays relays, PeerRequests handlers, NodeClock clock) {
    Supplier<ClusterView> views = node.view();
    NodeId self = views.get().self();
    Peers peers = new Peers(self, clock, handlers, relays, Responders.in(system));
    transport.onRoom(peers::sendWaiting);
    Owners owners =
        new Owners(self, () -> views.get().knownRing(), id -> views.get().isReachable(id));
    return new SharedContext(clock, new SecureRandom(), peers, owners);
  }

  private ClusterStore.Services startStoreServices() {
    ListingService listings = startListings();
    FeedService feeds =
        new FeedService(
            guardian,
            node,
            shared,
            wiring.routes(),
            () -> reports.staleness(node.view().get()),
            wiring.local().signals());
    ConsistencyChange consistency =
        new ConsistencyChange(
            shared.self(),
            node.buckets(),
            control,
            wiring.engines()::settled,
            bucket -> HintedHandoff.mayHaveLive(wiring.local().hints(), bucket, system.scheduler()),
            request -> listings.list(request, Tenant.SYSTEM),
            ConsistencyChange.STEP_TIMEOUT);
    consistency.registerWith(control);
    return new ClusterStore.Services(
        wiring.engines(),
        new Quotas(usage::policy, new RedisCommandLimiter()),
        listings,
        feeds,
        startSharding(listings),
        consistency,
        new KeyExplainer(
            shared.peers(), wiring.routes(), new StrongExplanation(control, logTables, blocking)),
        throttling,
        shared.peers(),
        shared.owners());
  }

  private ClusterAdministration.Services startAdminServices(
      Activity activity,
      Scrubber scrubber,
      StopReservation reservation,
      IntFunction<MetricsReport> metrics) {
    Peers peers = shared.peers();
    Owners owners = shared.owners();
    MemberAdmin members = new MemberAdmin(node.view(), reports, node.keeper(), control, system);
    control.on(MemberAdmin.CANCEL_TOPIC, members::cancelOwnLeave);
    return new ClusterAdministration.Services(
        members,
        wiring.routes(),
        reports,
        new RepairReports(
            peers, owners, () -> reports.hintTargets(node.view().get()), control.timeLimits()),
        new ReplicaReports(
            control,
            owners,
            new ReplicaReports.Sources(
                node.readiness(),
                storage::isFull,
                peers.phases()::own,
                wiring.local().router(),
                wiring.local().hintStatistics(),
                wiring.logs(),
                id -> node.view().get().isDirect(id),
                reservation),
            blocking),
        new ActivityReports(
            control, activity, metrics, key -> wiring.routes().of(key).range(), blocking),
        createBackups(),
        new Scrubs(control, scrubber),
        new Rollbacks(control, node.directory(), wiring.logs(), blocking),
        store.quotas());
  }

  private void serve(PeerRequests peerRequests) {
    peerRequests.open(
        wiring.requestHandlers(
            throttling.served(), throttling::countRequest, admin.backups()::needsTombstones),
        new ServiceRequests(
            reports,
            store.listings().rowLister(),
            store.feeds().watchers(),
            control,
            (from, request, deadline, replyTo) ->
                channels.answer(from, (ChannelMessage.PubSubRequest) request, replyTo)));
  }

  private void openInboxes(Network network, Relays relays) {
    Peers peers = shared.peers();
    Consumer<Envelope> receiver =
        envelope -> {
          network.transport().heardFrom(envelope.from());
          relays.received(envelope, peers::received);
        };
    guardian.spawn(restarting(relays.prober()), "relay-prober");
    network.ordinary().open(receiver);
    BulkShedder shedder =
        new BulkShedder(HeapPressure.ofThisJvm(shared.clock()::nanos), peers::tell);
    Consumer<Envelope> bulkReceiver =
        envelope -> {
          if (!shedder.shed(envelope)) {
            receiver.accept(envelope);
          }
        };
    network.bulk().open(bulkReceiver);
  }

  /** Starts the endpoints for messages from peers. The node need not have a ring yet. */
  static Network listen(ActorContext<?> guardian, NodeContext node, NodeClock clock) {
    NodeId self = node.settings().node().id();
    Function<NodeId, Optional<Address>> addresses =
        id -> Optional.ofNullable(node.view().get().peers().get(id)).map(Peer::address);
    LoadSensor load = measureLoad(guardian.getSystem(), node.accounts().storing(), clock);
    ArteryTransport transport =
        new ArteryTransport(
            self, guardian.getSystem(), node.accounts().sending(), addresses, load::isBusy);
    PeerInbox ordinary = new PeerInbox(self, transport);
    PeerInbox bulk = new PeerInbox(self, transport);
    guardian.spawn(restarting(PeerEndpoint.create(ordinary, load)), PeerEndpoint.NAME);
    guardian.spawn(
        restarting(PeerEndpoint.createBulk(bulk, clock, node.accounts().storing())),
        PeerEndpoint.BULK_NAME);
    return new Network(transport, ordinary, bulk, load);
  }

  /** The ticks run on the scheduler's own thread, because they must not wait for a dispatcher. */
  private static LoadSensor measureLoad(ActorSystem<?> system, Account storing, NodeClock clock) {
    LoadSensor load =
        new LoadSensor(
            system.executionContext(),
            system.dispatchers().lookup(Supervision.STORAGE),
            storing,
            clock::nanos);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            LoadSensor.INTERVAL,
            LoadSensor.INTERVAL,
            load::tick,
            ExecutionContext.fromExecutor(Runnable::run));
    return load;
  }

  private void watchDisks(Path directory) {
    JournalMonitor journal = JournalMonitor.get(system);
    DiskWatch watch =
        new DiskWatch(
            shared.peers(),
            control,
            withFsync ->
                withFsync
                    ? CompletableFuture.allOf(
                        journal.probe(),
                        CompletableFuture.runAsync(() -> DiskMonitor.fsyncIn(directory), blocking))
                    : journal.probe());
    Duration interval = control.timeLimits().diskWatchInterval();
    Supervision.every(system, DispatcherSelector.defaultDispatcher(), interval, watch::tick);
  }

  private UsageMeter createUsageMeter() {
    return new UsageMeter(
        new UsageMeter.Setup(
            () -> node.buckets().snapshot().quotas().keySet(),
            shared.owners().ranges(),
            range -> replay.hasEnded() && shared.owners().owns(range),
            SizeCounters.ofEventual(eventualListing()),
            SizeCounters.ofStrong(logTables),
            shared.clock()::nanos));
  }

  private EventualListing eventualListing() {
    return new EventualListing(
        storage.store(),
        replay::listedTable,
        wiring.local().router().statistics()::epochOf,
        shared.clock()::millis);
  }

  private ListingService startListings() {
    ShareStatistics statistics = new ShareStatistics();
    Behavior<Listings.Submit> pages =
        Listings.create(
            new Listings.Setup(
                shared,
                wiring.routes()::all,
                () -> reports.staleness(node.view().get()),
                bucket -> node.buckets().propertiesOf(bucket).spread(),
                wiring.engines().leaders()::of,
                this::submit),
            statistics);
    Behavior<RowLister.Command> rows =
        RowLister.create(
            shared.clock(),
            eventualListing(),
            new RaftListing(
                wiring.logs(),
                logTables,
                range ->
                    replay.listedTable(range) != null
                        && logTables.isUnused(
                            range, wiring.routes().of(range).epoch(), wiring.lostLogs())));
    return new ListingService(
        guardian.spawn(restarting(pages), "listings"),
        guardian.spawn(restarting(rows), "row-lister", Supervision.STORAGE),
        statistics,
        system.scheduler());
  }

  /**
   * Starts the actors that Pekko Cluster Sharding manages, and returns the service that deletes
   * keys by prefix.
   */
  private Deletions startSharding(ListingService listings) {
    DeletionRunner.Access access =
        new DeletionRunner.Access(
            request -> listings.list(request, Tenant.SYSTEM),
            this::submit,
            node.buckets()::propertiesOf,
            () -> node.readiness().get().ready(),
            throttling.bulk()::limit,
            shared.clock()::nanos);
    ShardedEntities entities = new ShardedEntities(system, shared);
    entities.start(
        new RangeSteward.Intervals(
            settings.repair().interval(),
            TombstoneCollector.interval(settings.tombstone().grace())),
        access);
    ShareStatistics statistics = new ShareStatistics();
    ActorRef<DeletionDispatcher.Command> dispatcher =
        guardian.spawn(
            restarting(DeletionDispatcher.create(entities::bulkDeletion, access, statistics)),
            "deletions");
    Deletions started =
        new Deletions(
            shared.self(),
            shared.clock(),
            dispatcher,
            entities::bulkDeletion,
            control,
            origin -> node.view().get().outsiders().contains(origin),
            statistics,
            system.scheduler());
    control.on(Deletions.TOPIC, started::serve);
    return started;
  }

  private Backups createBackups() {
    Ring ring = shared.owners().ring();
    return new Backups(
        system,
        node,
        new NodeIdentity(
            settings.cluster().name(),
            ring.id(),
            shared.self().value(),
            ring.ranges(),
            ring.initialReplicas()),
        new BackupSource(
            storage.store(),
            wiring::raftEpoch,
            node.directory(),
            node.view(),
            replay::check,
            new BackupHistory(node.directory().path().resolve("backup-history"))),
        control,
        new RestoreIntake(
            shared.peers(),
            control,
            wiring.routes()::of,
            () -> node.view().get().secrets(),
            node.buckets()::propertiesOf,
            this::submit,
            throttling.bulk()::limit));
  }

  private static Relays.Links links(Supplier<ClusterView> views) {
    return new Relays.Links() {
      @Override
      public Collection<NodeId> nodes() {
        return views.get().peers().keySet();
      }

      @Override
      public boolean isDirect(NodeId node) {
        return views.get().isDirect(node);
      }
    };
  }

  private EngineWiring startEngines(ClusterMetadata metadata) {
    RedisCommandExecutor commands =
        new RedisCommandExecutor(
            shared.random(), new LuaScripts(settings.memory().scriptCacheBytes()));
    return new EngineWiring(
        new EngineSetup(
            guardian,
            shared,
            storage,
            metadata,
            EngineLimits.of(node, throttling, storage),
            new CombinedExecutor(commands, channels),
            Instrumentation.NONE));
  }

  /** Runs a request that originates on this node, such as one step of a deletion by prefix. */
  private CompletionStage<Outcome> submit(Request request) {
    throttling.countRequest();
    return wiring.engines().submit(request, RequestScope.NONE);
  }

  /**
   * Sends this node's status report to all reachable nodes, and schedules anti-entropy with owners
   * that are reachable again.
   */
  void report(ClusterView view, List<Alert> alerts) {
    wiring.repair().compareReturned(reports.hintCounts(view).keySet());
    NodeReport report =
        ownReport(
            Stream.concat(alerts.stream(), wiring.repair().takeSpaceAlert().stream()).toList());
    for (NodeId node : view.peers().keySet()) {
      if (view.isReachable(node)) {
        shared.peers().ask(node, report, 0);
      }
    }
  }

  private NodeReport ownReport(List<Alert> alerts) {
    EventualWiring local = wiring.local();
    RaftRouter logs = wiring.logs();
    Map<NodeId, Long> counted = local.hintStatistics().counts();
    ReplicaStatistics statistics = local.router().statistics();
    BucketSize strong = logSizes.measure(logs.running().keySet());
    RangeStatistics held =
        statistics.total().plus(new RangeStatistics(strong.keys(), strong.bytes()));
    Map<Integer, Long> rangeBytes = new HashMap<>();
    logs.running().keySet().forEach(range -> rangeBytes.put(range, logSizes.bytesOf(range)));
    for (int range : local.router().replicas().keySet()) {
      statistics
          .of(range)
          .ifPresent(one -> rangeBytes.merge(range, one.statistics().bytes(), Long::sum));
    }
    return new NodeReport(
        0,
        held.keys(),
        held.bytes(),
        counted == null ? Map.of() : counted,
        wiring.repair().toCompare(),
        Math.max(
            local.ownedRanges() - statistics.caughtUpRangesOf(shared.self()),
            Math.max(logs.states().behind(shared.owners()::owns), logs.waiting().length)),
        storage.isFull(),
        0,
        wiring.repair().transfers(),
        logs.running().size(),
        Build.CURRENT.version(),
        Build.CURRENT.commit(),
        shared.peers().clusterClock().ownMillis(),
        storage.usedBytes(JournalMonitor.get(system)),
        storage.disk().usableBytes(),
        alerts,
        scrubber().completedMillis(),
        storage.stateBytes(),
        settings.storage().diskReserveBytes(),
        rangeBytes);
  }

  /** Returns the size of the live values in each table that is in use. */
  Map<TableId, Long> liveBytes() {
    Map<TableId, Long> sizes = wiring.local().liveBytes();
    sizes.putAll(logSizes.liveBytes());
    return sizes;
  }

  /**
   * Returns whether this node has handed all of its data to other nodes, including the data of
   * strong buckets, and its clients too.
   */
  boolean isDrained() {
    return wiring.local().isDrained() && wiring.logHandoff().isDrained() && drain.isOver();
  }

  Leadership leadership() {
    return new Leadership(system, shared.owners(), shared.peers().phases(), wiring.logStatistics());
  }

  /** The engines start before the backups, and keep all their rounds until then. */
  private long backedUpRound(int range) {
    return admin == null ? 0 : admin.backups().continuous().backedUpRound(range);
  }

  Scrubber scrubber() {
    return admin.scrubs().own();
  }

  /** Makes the replica that owns a table look at its holes. The hint store polls for its own. */
  void damageFound(TableId table) {
    if (table.kind() == TableId.RANGE) {
      wiring.local().router().damageFound(table.range());
    } else if (table.kind() == TableId.RAFT_LOG) {
      wiring.logs().damageFound(table.range());
    }
  }
}
