package aitta.simulation.cluster;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Owners;
import aitta.core.version.Siblings;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.control.DiskWatch;
import aitta.server.cluster.control.PhaseExchange;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerTransport;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.antientropy.TombstoneCollector;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.node.Drain;
import aitta.server.node.EngineSetup;
import aitta.server.node.EngineWiring;
import aitta.server.store.RequestScope;
import aitta.server.store.feed.Feeds;
import aitta.server.store.feed.Watchers;
import aitta.server.store.sharding.RangeSteward;
import aitta.server.support.config.TimeLimits;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.check.RecordingExecutor;
import aitta.simulation.disk.JournalWrites;
import aitta.simulation.disk.OpenDisk;
import aitta.simulation.disk.SimulatedStorage;
import aitta.simulation.disk.TableDropper;
import aitta.simulation.runtime.Machine;
import aitta.simulation.scenario.Option;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * One process of a simulated node, from its start until it is killed. It runs the production {@link
 * EngineWiring} on a simulated clock, network, disk and metadata.
 */
public final class SimulatedProcess {
  private static final Duration DRAIN_TIME = Duration.ofSeconds(3);
  private static final long READY_POLL_NANOS = 50_000_000;
  private static final long MEMBERSHIP_TICK_NANOS = 200_000_000;

  private final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final OpenDisk disk;
  private final JournalWrites writes;
  private final RingRegister register;
  private final SimulatedDecommission decommission;
  private final SimulatedPeerHandlers answers;
  private final SimulatedReachability reachability; // null without Option.RELAYS
  private final Peers peers;
  private final SharedContext shared;
  private final SimulatedStorage storage;
  private final SimulatedMetadata metadata;
  private final SplittableRandom random;
  private final NodeState state;
  private final Drain drain;
  private ActorRef<Void> root;
  private EngineWiring parts; // null until the root actor has started
  private SimulatedListings listings; // null in runs without listings
  private SimulatedFeeds feeds; // null in runs without connected readers
  private ActorRef<?> prober; // null unless the node probes for relays
  private final long startedNanos;
  private boolean dead;
  private int awaiting;

  SimulatedProcess(
      SimulatedNode node,
      SimulatedCluster cluster,
      OpenDisk disk,
      JournalWrites writes,
      SplittableRandom random) {
    this.node = node;
    this.cluster = cluster;
    this.disk = disk;
    this.writes = writes;
    this.register = node.register();
    this.startedNanos = cluster.timeline().now();
    this.answers = new SimulatedPeerHandlers(node, cluster, () -> dead);
    PeerTransport network =
        (to, envelope) -> {
          if (!dead) {
            cluster.send(to, envelope);
          }
          return true;
        };
    this.reachability =
        cluster.has(Option.RELAYS) ? new SimulatedReachability(node, cluster, network) : null;
    PeerTransport transport = reachability == null ? network : reachability.relays();
    this.peers =
        new Peers(
            node.id,
            node.clock,
            answers,
            (to, envelope) -> {
              if (!dead) {
                transport.send(to, envelope);
                cluster.bug().sent(node, to, envelope.message());
              }
              return true;
            },
            DirectRef::of,
            cluster.bug().requestIds(random.split()));
    Owners owners = new Owners(node.id, register::ring, id -> node.view().isReachable(id));
    this.shared = new SharedContext(node.clock, null, peers, owners);
    this.storage =
        new SimulatedStorage(
            node, cluster, disk, new TableDropper(disk, writes, cluster.timeline(), node::run));
    this.metadata = new SimulatedMetadata(node, cluster);
    this.random = random;
    this.drain = new Drain(shared, DRAIN_TIME, Duration.ZERO);
    peers.phases().setOwn(Phase.WARMING_UP, node.startsWithWarmUp);
    this.state = new NodeState(node, shared, () -> parts, disk);
    BooleanSupplier isEmptied = () -> state.isEmptied() && parts.logHandoff().isDrained();
    this.decommission = new SimulatedDecommission(node, cluster, register, isEmptied);
  }

  /**
   * Sends a peer request like {@link Peers#request}, but with a timeout in simulated time. The
   * result is null after a timeout.
   */
  CompletionStage<PeerMessage.PeerResponse> request(
      NodeId to, LongFunction<PeerMessage.PeerRequest> request, int millis) {
    CompletableFuture<PeerMessage.PeerResponse> answer = new CompletableFuture<>();
    long id = peers.open((from, reply) -> answer.complete(reply));
    peers.ask(to, request.apply(id), millis);
    cluster.timeline().after(millis * 1_000_000L, () -> answer.complete(null));
    return answer.whenComplete((reply, failure) -> peers.close(id));
  }

  void start(ActorContext<Machine.GuardianTask> guardian) {
    root = guardian.spawnAnonymous(Behaviors.setup(this::assemble));
    awaitReady();
    register.begin();
    if (cluster.changesOwners()) {
      look();
    }
    if (reachability != null) {
      updateReachability();
      if (cluster.bug().probesForRelays()) {
        prober = guardian.spawnAnonymous(reachability.relays().prober());
      }
    }
  }

  private Behavior<Void> assemble(ActorContext<Void> context) {
    RecordingExecutor executor = cluster.strongExecutor();
    SimulatedInstrumentation instrumentation =
        new SimulatedInstrumentation(context, node, cluster, storage, random);
    parts =
        new EngineWiring(
            new EngineSetup(
                context,
                shared,
                storage,
                metadata,
                ScaledLimits.of(
                    cluster.limits(),
                    cluster.maxHintBytes(),
                    cluster.hintMaxAge(),
                    storage.raft().room(),
                    cluster.has(Option.SCARCE_MEMORY),
                    cluster.has(Option.SLOW_HANDOFF)),
                executor.watch(
                    cluster.bug().executor(node, executor),
                    storage.raft()::isFull,
                    instrumentation::afterExecution),
                instrumentation));
    startStewards(context, instrumentation.stewardRandom());
    if (cluster.lists()) {
      listings = new SimulatedListings(context, node, cluster, shared, parts, disk);
    }
    if (cluster.has(Option.CONNECTED_READERS)) {
      Watchers watchers = new Watchers(parts.local().signals(), node.clock::nanos);
      context.spawnAnonymous(SimulatedFeeds.ticking(watchers));
      feeds =
          new SimulatedFeeds(
              context.spawnAnonymous(
                  SimulatedFeeds.feedsOf(node, shared, parts.accounts().feeds())),
              watchers);
    }
    if (cluster.has(Option.PHASES) || cluster.has(Option.DISK_WATCH)) {
      exchangePhases();
    }
    answers.by(
        parts.requestHandlers(
            ScaledLimits.unthrottled(node.clock),
            () -> {},
            approve ->
                cluster.bug().savesDeletesFirst() && cluster.backupNeedsTombstones(node, approve)),
        listings);
    context.getChildren().forEach(context::watch);
    return Behaviors.receive(Void.class)
        .onSignal(ChildFailed.class, failed -> failed(failed.cause()))
        .onSignal(Terminated.class, ended -> Behaviors.same())
        .build();
  }

  private void exchangePhases() {
    ControlPlane control = new ControlPlane(shared, TimeLimits.DEFAULT);
    answers.by(control);
    PhaseExchange exchange =
        new PhaseExchange(
            peers,
            control,
            other -> {
              cluster.log(() ->
                  node.id
                      + " believes that "
                      + other
                      + " "
                      + peers.phases().of(other).description());
              parts.logs().wakeAll();
            });
    metadata.watch(exchange::viewChanged);
    every(PhaseExchange.INTERVAL, exchange::tick);
    if (cluster.has(Option.DISK_WATCH) && cluster.bug().watchesDisks()) {
      every(
          TimeLimits.DEFAULT.diskWatchInterval(),
          new DiskWatch(peers, control, this::probeDisk)::tick);
    }
  }

  private void every(Duration interval, Runnable task) {
    if (!dead) {
      task.run();
      cluster.timeline().after(interval.toNanos(), () -> node.run(() -> every(interval, task)));
    }
  }

  private CompletableFuture<?> probeDisk(boolean withFsync) {
    CompletableFuture<?> done = new CompletableFuture<>();
    cluster
        .timeline()
        .after(writes.probeNanos(withFsync), () -> node.run(() -> done.complete(null)));
    return done;
  }

  /** Delays each fsync for a period, or until this process ends. */
  public void slowDownDisk(long fsyncMillis, long periodMillis) {
    cluster.log(() -> "each fsync of " + node.id + " takes " + fsyncMillis + " ms");
    writes.slowDown(fsyncMillis * 1_000_000, cluster.timeline().now() + periodMillis * 1_000_000);
  }

  public boolean leads(int range) {
    return parts.logStatistics().led().contains(range);
  }

  /** Starts the actors that Cluster Sharding would place on this node. */
  private void startStewards(ActorContext<Void> context, RandomGenerator generator) {
    RangeSteward.Intervals intervals =
        new RangeSteward.Intervals(
            SimulatedCluster.REPAIR_INTERVAL, TombstoneCollector.interval(SimulatedCluster.GRACE));
    SharedContext stewards = new SharedContext(node.clock, generator, peers, shared.owners());
    for (int range : cluster.stewardsOn(node.id)) {
      context.spawnAnonymous(RangeSteward.create(stewards, intervals, range));
    }
  }

  /**
   * Reports a failed actor as a finding. Production would restart the actor, but in the simulation
   * a failure indicates a bug.
   */
  private Behavior<Void> failed(Throwable cause) {
    if (!disk.isClosed()) {
      cluster
          .audit()
          .fail(Check.NO_ACTOR_FAILURE, "an actor of " + node.id + " has failed: " + cause);
    }
    return Behaviors.same();
  }

  private void updateReachability() {
    if (!dead) {
      reachability.update();
      cluster.timeline().after(MEMBERSHIP_TICK_NANOS, () -> node.run(this::updateReachability));
    }
  }

  SimulatedReachability reachability() {
    return reachability;
  }

  /**
   * Whether the process has started its actors. Until then, its replica statistics do not reflect
   * the disk.
   */
  public boolean hasStarted() {
    return parts != null;
  }

  boolean runsLogs() {
    return hasStarted() && !parts.logs().running().isEmpty();
  }

  private void awaitReady() {
    cluster
        .timeline()
        .after(
            READY_POLL_NANOS,
            () -> {
              if (!dead && !state.isReady()) {
                awaitReady();
              } else if (!dead && !disk.disk().hasMadeRanges) {
                disk.flush();
                disk.disk().hasMadeRanges = true;
              }
            });
  }

  /** Schedules the decommissioning check, which runs once a second. */
  private void look() {
    cluster
        .timeline()
        .after(
            SimulatedDecommission.LOOK_NANOS,
            () ->
                node.run(() -> {
                  if (!dead) {
                    decommission.tick();
                    look();
                  }
                }));
  }

  public long startedNanos() {
    return startedNanos;
  }

  // Termination

  void kill(SplittableRandom generator) {
    dead = true;
    register.close();
    writes.kill(generator, cluster.bug().eventsLostAtCrash());
    disk.close();
  }

  void stop(ActorContext<Machine.GuardianTask> guardian) {
    guardian.stop(root);
    if (prober != null) {
      guardian.stop(prober);
    }
  }

  // Requests

  /** Delivers a message from the network on the node's simulated thread. */
  void received(Envelope envelope) {
    node.run(() -> {
      if (!dead) {
        receive(envelope);
      }
    });
  }

  /** Submits a client request. {@code done} is not called if the process is killed first. */
  public void submit(Request request, Consumer<Outcome> done) {
    submit(request, RequestScope.NONE, done);
  }

  public void submit(Request request, RequestScope scope, Consumer<Outcome> done) {
    Consumer<Outcome> ended =
        outcome -> {
          if (!dead) {
            done.accept(outcome);
          }
        };
    parts.engines().tell(cluster.bug().request(request), scope, DirectRef.of(ended));
  }

  /** Submits a blocking command, such as BLPOP. */
  public void await(Request.RunCommands request, Consumer<Outcome> done) {
    awaiting++;
    parts
        .engines()
        .tell(
            request,
            RequestScope.NONE,
            DirectRef.of(outcome -> {
              awaiting--;
              if (!dead) {
                done.accept(outcome);
              }
            }));
  }

  /** Returns the number of clients with a blocking command in progress. */
  int awaiting() {
    return awaiting;
  }

  /** Unblocks a client that has a blocking command in progress. */
  public void release(long client, boolean isGone) {
    parts.engines().release(client, isGone);
  }

  public ActorRef<Feeds.Command> feeds() {
    return feeds.feeds();
  }

  Watchers watchers() {
    return feeds.watchers();
  }

  public SimulatedListings listings() {
    return listings;
  }

  /** Lists keys. Available only in runs whose plan has listings. */
  public void list(ListRequest request, Consumer<ListOutcome> done) {
    listings.list(
        request,
        outcome -> {
          if (!dead) {
            done.accept(outcome);
          }
        });
  }

  /**
   * Injects a forged request from another node and discards the response. Used only by planted
   * bugs.
   */
  public void handleRequest(NodeId from, PeerMessage.PeerRequest request) {
    handleRequest(from, request, reply -> {});
  }

  /** Handles a peer request and passes the response to {@code reply}, bypassing the network. */
  public void handleRequest(
      NodeId from, PeerMessage.PeerRequest request, Consumer<PeerMessage.PeerResponse> reply) {
    node.run(() -> answers.answer(from, request, Long.MAX_VALUE, DirectRef.of(reply)));
  }

  private void receive(Envelope envelope) {
    if (reachability == null) {
      peers.received(envelope);
    } else {
      reachability.relays().received(envelope, peers::received);
    }
  }

  void tellReachable() {
    metadata.changed();
  }

  public void flush() {
    disk.flush();
  }

  public void failNextWrite(JournalWrites.Failure failure) {
    writes.failNext(failure);
  }

  public void repairAll() {
    parts.repair().scheduler().tell(new RepairScheduler.Begin(-1));
  }

  /**
   * Accepts data loss as an operator would, if this node's replica or Raft log of the range is
   * still waiting to recover from other owners.
   */
  public void acceptLoss(int range) {
    acceptLostLogs(other -> other == range);
    boolean isWaiting =
        parts
            .repair()
            .replicas()
            .of(range)
            .filter(replica -> replica.recovery() != RecoveryState.CAUGHT_UP)
            .isPresent();
    if (cluster.audit().exempts(Exemption.OPERATOR_ACCEPTS_REPLICA, isWaiting)) {
      for (Key key : cluster.ledger().keys()) {
        if (key.range(SimulatedCluster.RANGES) == range) {
          recordAcceptedLoss(key);
        }
      }
      handleRequest(node.id, new RangeMessage.AcceptLoss(0, range), response -> {});
    }
  }

  /** An accepted loss merges the tables of all reachable nodes, including outdated tables. */
  private void recordAcceptedLoss(Key key) {
    int range = key.range(SimulatedCluster.RANGES);
    Siblings accepted = Siblings.EMPTY;
    Siblings ofOwners = Siblings.EMPTY;
    for (SimulatedNode other : cluster.nodes()) {
      if (other.isUp() && other.process().hasStarted() && cluster.isReachable(node, other)) {
        NodeState state = other.process().state();
        boolean isOwner = cluster.ownersOf(range).contains(other);
        if (isOwner) {
          ofOwners = ofOwners.join(state.held(key));
        }
        if (!isOwner || !state.isCaughtUp(range)) {
          accepted = accepted.join(state.heldInAnyTable(key));
        }
      }
    }
    cluster.ledger().lossAccepted(key, accepted, ofOwners);
  }

  /**
   * Accepts data loss as an operator would, for those Raft logs of the given ranges that are
   * waiting to recover lost entries.
   */
  public void acceptLostLogs(IntPredicate ranges) {
    for (int range : parts.logs().waiting()) {
      if (cluster.audit().exempts(Exemption.OPERATOR_ACCEPTS_LOG, ranges.test(range))) {
        parts.logs().acceptLoss(range);
      }
    }
  }

  public void damageFound(int range) {
    parts.logs().damageFound(range);
  }

  public boolean isLogBlocked(int range) {
    return IntStream.of(parts.logs().waiting()).anyMatch(waiting -> waiting == range);
  }

  public List<Integer> divergedRanges() {
    return parts == null ? List.of() : parts.logs().states().diverged();
  }

  /** Removes the row of a key without a journal event or tombstone. Used only by a planted bug. */
  public void forget(Key key) {
    state
        .statistics()
        .of(key.range(SimulatedCluster.RANGES))
        .ifPresent(replica -> disk.remove(replica.table(), RowNames.of(key)));
  }

  // State

  public Peers peers() {
    return peers;
  }

  public Drain drain() {
    return drain;
  }

  public boolean isNoticedByAll() {
    return peers.phases().isNoticedByAll(shared.owners());
  }

  public NodeState state() {
    return state;
  }

  long unwrittenBytes() {
    return state.unwrittenBytes();
  }

  public ReplicaStatus ownReplica(int range) {
    return parts.local().router().ownReplica(range);
  }
}
