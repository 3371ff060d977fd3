package aitta.simulation;

import aitta.core.model.NodeId;
import aitta.core.raft.Members;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.handoff.Rebalancer;
import aitta.server.cluster.membership.view.RouteTable;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.request.CoordinatorStatistics;
import aitta.server.cluster.request.PeerHealth;
import aitta.server.eventual.ReplicaRouter;
import aitta.server.eventual.antientropy.ComparedEpochs;
import aitta.server.eventual.antientropy.LocalReplicas;
import aitta.server.eventual.antientropy.RecoverySupervisor;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.antientropy.TombstoneCollector;
import aitta.server.eventual.coordinator.CoordinatorContext;
import aitta.server.eventual.coordinator.ReadMemory;
import aitta.server.eventual.hint.HintSetup;
import aitta.server.eventual.hint.HintStatistics;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.hint.HintedHandoff;
import aitta.server.eventual.hint.RingTargets;
import aitta.server.eventual.ownership.OwnershipRequestHandler;
import aitta.server.eventual.ownership.ReplicaSupervisor;
import aitta.server.eventual.replica.LocalDisk;
import aitta.server.eventual.replica.MemoryReads;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaSetup;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.persistence.ByteBudget;
import aitta.server.persistence.state.table.TableId;
import aitta.server.store.Engines;
import aitta.server.store.PeerRequests;
import aitta.server.store.admin.RepairRequestHandler;
import aitta.server.store.feed.Watchers;
import aitta.server.store.sharding.RangeSteward;
import aitta.server.strong.replica.RaftReplica;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.strong.replica.RaftSetup;
import aitta.server.strong.replica.RaftStates;
import aitta.server.strong.replica.RaftStatistics;
import aitta.server.strong.routing.LeaderCache;
import aitta.server.support.concurrent.Spawner;
import aitta.server.support.config.TombstoneSettings;
import aitta.server.support.throttle.RateLimiter;
import aitta.server.support.throttle.ResponseThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Starts the actors of one simulated process. They are the production actors, wired as in
 * production.
 */
final class SimulatedWiring {
  /** The message type of the root actor, which receives no messages. */
  enum Nothing {
    INSTANCE
  }

  private static final long BUDGET = 64L << 20;

  private final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final OpenDisk disk;
  private final TableDropper dropped;
  private final SplittableRandom random;
  private final ByteBudget budget = new ByteBudget(BUDGET);
  private final RowCache rowCache = new RowCache(1 << 30); // large enough to avoid random eviction
  private final HintStatistics hintStatistics = new HintStatistics();
  private final ComparedEpochs comparedEpochs = new ComparedEpochs();
  private final Owners owners;
  private final ReplicaRouter local;
  private final LocalReplicas localReplicas;
  private final Peers peers;
  private final ChangeSignals strongSignals = new ChangeSignals();
  private SimulatedFeeds feeds; // null in runs without connected readers
  private RaftRouter logs;
  private ActorRef<HintedHandoff.Command> hints;
  private Engines engines;
  private ActorRef<RepairScheduler.Command> repairs;
  private ActorRef<TombstoneCollector.Command> collector;
  private ActorRef<ReplicaSupervisor.Command> replicaSupervisor; // null if no range ever moves
  private OwnershipRequestHandler ownerAnswers; // null if no range ever moves
  private SimulatedListings listings; // null in runs without listings

  /**
   * Prepares the components of a process without starting any actor.
   *
   * @param dropped receives tables that are no longer needed
   */
  SimulatedWiring(
      SimulatedNode node,
      SimulatedCluster cluster,
      OpenDisk disk,
      TableDropper dropped,
      Supplier<Ring> ring,
      Peers peers,
      SplittableRandom random) {
    this.node = node;
    this.cluster = cluster;
    this.disk = disk;
    this.dropped = dropped;
    this.peers = peers;
    this.random = random;
    this.owners = new Owners(node.id, ring, id -> node.view().isReachable(id));
    this.local =
        new ReplicaRouter(
            owners, new MemoryReads(rowCache, node.clock), message -> hints.tell(message));
    this.localReplicas = cluster.bug().replicas(local);
  }

  /**
   * Starts all actors.
   *
   * @param answers called with the components that handle peer requests
   * @return the root actor; stopping it stops all other actors
   */
  ActorRef<Nothing> start(
      ActorContext<Machine.GuardianTask> guardian,
      BiConsumer<PeerRequests.DataParts, SimulatedListings> answers) {
    return guardian.spawnAnonymous(Behaviors.setup(context -> parts(context, answers)));
  }

  private Behavior<Nothing> parts(
      ActorContext<Nothing> context,
      BiConsumer<PeerRequests.DataParts, SimulatedListings> answers) {
    ReplicaSetup shared = sharedByReplicas();
    startReplicas(context, shared);
    startLogs(context);
    hints = part(context, HintedHandoff.create(hintSetup(), () -> List.of(HintStore.TABLE)));
    engines =
        new Engines(
            spawner(context),
            context.getSystem(),
            new Engines.Setup(SimulatedCluster::isStrong, bucket -> false, 1000, 1 << 20, 1),
            coordination(),
            new LeaderCache(SimulatedCluster.RANGES, logs.states()::confirmation));
    startRepair(context);
    if (cluster.changesMembership()) {
      startMoving(context, shared);
    }
    listings = cluster.lists() ? new SimulatedListings(context, node, cluster, this, disk) : null;
    if (cluster.has(Option.CONNECTED_READERS)) {
      startFeeds(context);
    }
    answers.accept(answering(), listings);
    return Behaviors.receive(Nothing.class)
        .onSignal(ChildFailed.class, failed -> failed(failed.cause()))
        .onSignal(Terminated.class, ended -> Behaviors.same())
        .build();
  }

  private void startFeeds(ActorContext<Nothing> context) {
    Watchers watchers = new Watchers(strongSignals, node.clock::nanos);
    part(context, SimulatedFeeds.ticking(watchers));
    feeds = new SimulatedFeeds(part(context, SimulatedFeeds.feedsOf(node, shared(null))), watchers);
  }

  SimulatedFeeds feeds() {
    return feeds;
  }

  private PeerRequests.DataParts answering() {
    return new PeerRequests.DataParts(
        SimulatedCluster.RANGES,
        local,
        logs,
        hints,
        engines::accept,
        new RepairRequestHandler(repairs, collector, localReplicas, local.peerPositions(), logs),
        ownerAnswers == null ? (request, reply) -> false : ownerAnswers::handle,
        new ResponseThrottle(
            () -> Long.MAX_VALUE, node.clock::nanos, (wait, answer) -> answer.run()),
        () -> {},
        approve ->
            cluster.bug().savesDeletesFirst() && cluster.backupNeedsTombstones(node, approve));
  }

  private Spawner spawner(ActorContext<Nothing> context) {
    return new Spawner() {
      @Override
      public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
        return part(context, behavior);
      }
    };
  }

  private <T> ActorRef<T> part(ActorContext<Nothing> context, Behavior<T> behavior) {
    ActorRef<T> part = context.spawnAnonymous(behavior);
    context.watch(part);
    return part;
  }

  /**
   * Reports a failed actor as a finding. Production would restart the actor, but in the simulation
   * a failure indicates a bug.
   */
  private Behavior<Nothing> failed(Throwable cause) {
    if (!disk.isClosed()) {
      cluster
          .audit()
          .fail(Check.NO_ACTOR_FAILURE, "an actor of " + node.id + " has failed: " + cause);
    }
    return Behaviors.same();
  }

  SharedContext shared(RandomGenerator generator) {
    return new SharedContext(node.clock, generator, peers, owners);
  }

  private RandomGenerator random() {
    return cluster.bug().random(node, random.split());
  }

  private ReplicaSetup sharedByReplicas() {
    return new ReplicaSetup(
        new LocalDisk(cluster.bug().store(disk), budget, () -> false, dropped::drop),
        new ReplicaSetup.Directory(disk.disk().incarnation, () -> disk.disk().isCopied),
        node.clock,
        random(),
        cluster.limits(),
        SimulatedCluster.GRACE,
        new ReplicaSetup.Ownership(
            owners, this::mayVote, range -> RepairScheduler.compareNow(shared(null), range)),
        new ReplicaSetup.Published(
            local.statistics(), local.peerPositions(), rowCache, new ChangeSignals()),
        new LogStarts(node.id, random.nextLong()));
  }

  /**
   * Starts a replica for each range that this node owns, or whose data is still on this node's
   * disk.
   */
  private void startReplicas(ActorContext<Nothing> context, ReplicaSetup shared) {
    SimulatedDisk directory = disk.disk();
    boolean isFresh = !directory.isNew && !directory.isCopied && !directory.hasMadeRanges;
    for (int range : cluster.ranges()) {
      ReplicaSet replicaSet = owners.replicaSet(range);
      List<TableId> kept = tablesOf(replicaSet);
      if (replicaSet.isOwner(node.id) || !kept.isEmpty()) {
        List<TableId> first = List.of(TableId.inEpoch(range, replicaSet.epoch()));
        boolean fresh = cluster.bug().fresh(isFresh && replicaSet.epoch() == 1);
        local
            .replicas()
            .put(
                range,
                part(
                    context, ReplicaGuardian.create(kept.isEmpty() ? first : kept, fresh, shared)));
      }
    }
  }

  /**
   * Starts the Raft replicas that have a table or journal events, as production does. The other
   * Raft replicas start on demand.
   */
  private void startLogs(ActorContext<Nothing> context) {
    RaftStates states = new RaftStates();
    RaftStorage storage = new RaftStorage(node, cluster, disk, dropped);
    RaftSetup setup =
        new RaftSetup(
            node.id,
            new RaftDisk(disk, cluster.bug().recordsDamage()),
            node.clock,
            peers,
            new SplittableRandom(31 * cluster.seed() + node.id.hashCode() + disk.disk().start),
            range -> cluster.bug().members(RaftSetup.membersOf(owners, range)),
            cluster
                .strongExecutor()
                .watch(cluster.bug().executor(node, cluster.strongExecutor()), storage::isFull),
            storage.lostLogs(owners),
            states,
            storage.room(),
            SimulatedCluster.GRACE,
            starts(),
            new RaftStatistics(),
            strongSignals);
    logs =
        RaftRouter.start(
            setup,
            storage::table,
            storage::replicaFailed,
            supervisor -> part(context, supervisor),
            context.getSystem().scheduler());
    for (TableId table : disk.tables()) {
      if (table.kind() == TableId.RAFT_LOG) {
        logs.begin(table.range());
      }
    }
    storage.withoutTable().forEach(logs::begin);

    tellReachable();
  }

  private LogStarts starts() {
    long process = 31 * cluster.seed() + node.id.hashCode();
    return new LogStarts(
        node.id, new SplittableRandom(process).nextLong() + cluster.timeline().now());
  }

  RaftRouter logs() {
    return logs;
  }

  /** Notifies the Raft replicas of the nodes that are currently reachable. */
  void tellReachable() {
    Set<NodeId> reachable =
        owners.ring().members().keySet().stream()
            .filter(node.view()::isReachable)
            .collect(Collectors.toSet());
    logs.viewChanged(owners, reachable);
  }

  private List<TableId> tablesOf(ReplicaSet replicaSet) {
    TableId first = TableId.inEpoch(replicaSet.range(), replicaSet.epoch());
    List<TableId> tables = new ArrayList<>();
    for (TableId table : disk.tables()) {
      if (table.kind() == first.kind() && table.range() == first.range()) {
        tables.add(table);
      }
    }
    return tables;
  }

  private HintSetup hintSetup() {
    return new HintSetup(
        new LocalDisk(disk, budget, () -> false, table -> {}),
        node.clock,
        peers,
        random(),
        new HintSetup.Limits(cluster.limits(), cluster.maxHintBytes(), cluster.hintMaxAge()),
        new HintSetup.Outdated(
            disk.disk().isCopied && cluster.bug().forgetsOldHints(),
            () -> node.clock.millis() - SimulatedCluster.GRACE.toMillis()),
        () -> SimulatedCluster.HINT_RATE,
        new RingTargets(owners, new RouteTable(node::view, owners, SimulatedCluster::spreadOf)) {
          @Override
          public boolean mayStop() {
            return super.mayStop() && cluster.bug().takesNoHintsAtTheEnd();
          }
        },
        hintStatistics);
  }

  private CoordinatorContext coordination() {
    return new CoordinatorContext(
        node.id,
        peers,
        node.clock,
        new RouteTable(node::view, owners, SimulatedCluster::spreadOf),
        cluster.bug().assigner(node, new RecordingAssigner(local, node, cluster)),
        new PeerHealth(random()),
        SimulatedCluster.HEDGE_AFTER,
        SimulatedCluster.FALLBACK_AFTER,
        new CoordinatorStatistics(node.clock),
        ReadMemory.Budgets.of(BUDGET),
        new ByteBudget(BUDGET));
  }

  private RepairScheduler.Lane lane() {
    RateLimiter limiter = new RateLimiter(() -> 16 << 20, node.clock.nanos());
    return new RepairScheduler.Lane(limiter, () -> 2);
  }

  private void startRepair(ActorContext<Nothing> context) {
    RepairScheduler.Setup exchanging =
        new RepairScheduler.Setup(
            lane(), lane(), localReplicas, comparedEpochs, SimulatedCluster.REPAIR_INTERVAL);
    repairs = part(context, RepairScheduler.create(shared(null), exchanging));
    part(
        context,
        RecoverySupervisor.create(
            shared(null),
            new RecoverySupervisor.Setup(
                localReplicas,
                () -> false,
                () -> disk.disk().isCopied,
                repairs,
                this::trustDirectory)));
    collector =
        part(
            context,
            TombstoneCollector.create(
                shared(random()),
                localReplicas,
                new TombstoneSettings(SimulatedCluster.GRACE, SimulatedCluster.SETTLE)));
    RangeSteward.Intervals intervals =
        new RangeSteward.Intervals(
            SimulatedCluster.REPAIR_INTERVAL, TombstoneCollector.interval(SimulatedCluster.GRACE));
    SharedContext stewards = shared(random());
    for (int range : cluster.stewardsOn(node.id)) {
      part(context, RangeSteward.create(stewards, intervals, range));
    }
  }

  private void trustDirectory() {
    disk.disk().isNew = false;
    disk.disk().isCopied = false;
  }

  private void startMoving(ActorContext<Nothing> context, ReplicaSetup shared) {
    owners.setListener(this::onDecided);
    replicaSupervisor =
        part(
            context,
            ReplicaSupervisor.create(
                shared(random()),
                new ReplicaSupervisor.Setup(
                    local.statistics(),
                    local.replicas(),
                    table -> ReplicaGuardian.create(List.of(table), false, shared),
                    repairs,
                    () -> false,
                    () -> 2,
                    transfers -> {})));
    part(context, Rebalancer.create(shared(random()), local.statistics()::isSealed));
    ownerAnswers =
        new OwnershipRequestHandler(
            owners,
            local.statistics(),
            local.replicas(),
            comparedEpochs,
            replicaSupervisor,
            this::mayVote);
  }

  private boolean mayVote(int range) {
    return !haveLogs()
        || logs != null && logs.isSettled(owners, range)
        || !cluster.bug().waitsForLogs();
  }

  private void onDecided(ReplicaSet replicaSet) {
    if (!disk.isClosed()) {
      cluster.learned(node, replicaSet);
      replicaSupervisor.tell(new ReplicaSupervisor.Learn(replicaSet));
      notifyRaftReplica(replicaSet.range());
      node.register().decided(replicaSet);
      if (cluster.bug().dropsOldReplicas() && !replicaSet.isOwner(node.id)) {
        drop(replicaSet.range());
      }
    }
  }

  private void notifyRaftReplica(int range) {
    Members members = RaftSetup.membersOf(owners, range);
    Members rewritten = cluster.bug().members(members);

    if (!logs.running().containsKey(range) || rewritten.equals(members)) {
      logs.learn(owners, range);
    } else {
      logs.tell(range, new RaftReplica.OwnersChanged(rewritten));
    }
  }

  /**
   * Drops a replica without checking that the new owners have its data. Used only by a planted bug.
   */
  private void drop(int range) {
    ActorRef<ReplicaGuardian.Command> replica = local.replicas().remove(range);
    if (replica != null) {
      replica.tell(ReplicaGuardian.StopAndDelete.INSTANCE);
    }
  }

  // Accessors

  /**
   * Whether any node runs a Raft replica. In production, a node learns this from status reports.
   */
  private boolean haveLogs() {
    return cluster.has(Option.STRONG_BUCKET)
        || cluster.nodes().stream().anyMatch(one -> one.isUp() && one.process().runsLogs());
  }

  Map<Integer, ActorRef<ReplicaGuardian.Command>> replicas() {
    return local.replicas();
  }

  Owners owners() {
    return owners;
  }

  ReplicaRouter local() {
    return local;
  }

  LocalReplicas localReplicas() {
    return localReplicas;
  }

  ReplicaStatistics statistics() {
    return local.statistics();
  }

  ActorRef<HintedHandoff.Command> hints() {
    return hints;
  }

  Engines engines() {
    return engines;
  }

  ActorRef<RepairScheduler.Command> repairs() {
    return repairs;
  }

  ComparedEpochs comparedEpochs() {
    return comparedEpochs;
  }

  /** Returns the listing components, or null in runs without listings. */
  SimulatedListings listings() {
    return listings;
  }

  Peers peers() {
    return peers;
  }

  Map<NodeId, Long> hintCounts() {
    return hintStatistics.counts() == null ? Map.of() : hintStatistics.counts();
  }

  long unwrittenBytes() {
    return budget.used();
  }
}
