package aitta.server.eventual.ownership;

import aitta.core.model.NodeId;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.engine.RaftCopies;
import aitta.server.cluster.peer.OpenRequests;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.antientropy.ExchangeSide;
import aitta.server.eventual.antientropy.ExchangeStep;
import aitta.server.eventual.antientropy.RangeExchanger.Ended;
import aitta.server.eventual.antientropy.RangeExchanger.Task;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.replica.OwnershipProtocol;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.TableId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The actor that starts and stops this node's replicas as owners change. It notifies the replicas
 * of new replica sets, and manages each {@link NonOwnerReplica}. Each node runs one such actor.
 */
public final class ReplicaSupervisor extends AbstractBehavior<ReplicaSupervisor.Command> {
  public sealed interface Command {}

  /**
   * Starts to transfer a range's data to this node, a future owner, unless the transfer is already
   * running. The response states whether the transfer is complete.
   *
   * @param replyTo receives exactly one response
   */
  public record Fill(OwnerMessage.Fill request, ActorRef<PeerMessage.PeerResponse> replyTo)
      implements Command {}

  /** Notifies the supervisor that a new replica set has been decided. */
  public record Learn(ReplicaSet replicaSet) implements Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  private record ExchangeEnded(Ended ended) implements Command {}

  private record Polled(NodeId from, PeerMessage.PeerResponse reply) implements Command {}

  /**
   * The dependencies of the replica supervisor.
   *
   * @param replicas this node's replicas by range; only this actor modifies the map, and any thread
   *     may read it
   * @param replica creates the behavior of a replica that stores its rows in the given table
   * @param handoffBytes the free disk space that transfers may use
   * @param onNoSpace receives the number of missing bytes whenever a range does not fit
   * @param concurrency maximum number of pending replicas that are filled concurrently
   * @param published receives the list of incoming range transfers whenever it may have changed
   */
  public record Setup(
      ReplicaStatistics statistics,
      Map<Integer, ActorRef<ReplicaGuardian.Command>> replicas,
      Function<TableId, Behavior<ReplicaGuardian.Command>> replica,
      ActorRef<RepairScheduler.Command> repairs,
      RaftCopies raft,
      BooleanSupplier diskFull,
      LongSupplier handoffBytes,
      LongConsumer onNoSpace,
      IntSupplier concurrency,
      Consumer<List<RangeTransfer>> published) {}

  /** The progress of a range transfer to this node, in both engines. */
  private static final class Progress {
    private final NodeId source;
    private final long startMillis;
    private long total;
    private long done;
    private boolean awaitsRaft;

    private Progress(NodeId source, long startMillis) {
      this.source = source;
      this.startMillis = startMillis;
    }
  }

  /**
   * The polling interval while ranges are moving to or from this node. On average, a new transfer
   * waits half an interval before it starts.
   */
  private static final Duration INTERVAL = Duration.ofMillis(50);

  /**
   * The interval at which the ring is checked for changes while no range is moving to or from this
   * node.
   */
  private static final Duration LONG_INTERVAL = Duration.ofMillis(250);

  private final TimerScheduler<Command> timers;
  private final SharedContext shared;
  private final Owners owners;
  private final Setup setup;
  private final ActorRef<Ended> exchangeEnded;
  private final Map<Integer, NonOwnerReplica> nonOwnerReplicas = new TreeMap<>();
  private final Map<Integer, Progress> progress = new HashMap<>();
  private final OpenRequests<Integer> polls; // The state of a request is its range.
  private @Nullable Ring seenRing;
  private long seenLearnedCount = -1;

  private ReplicaSupervisor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SharedContext shared,
      Setup setup) {
    super(context);
    this.timers = timers;
    context.setLoggerName(ReplicaSupervisor.class);
    this.shared = shared;
    this.owners = shared.owners();
    this.setup = setup;
    this.polls = new OpenRequests<>(shared.peers());
    this.exchangeEnded = context.messageAdapter(Ended.class, ExchangeEnded::new);
  }

  public static Behavior<Command> create(SharedContext shared, Setup setup) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startSingleTimer(Tick.INSTANCE, INTERVAL);
          return new ReplicaSupervisor(context, timers, shared, setup);
        }));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Fill.class, this::onFill)
        .onMessage(Learn.class, this::onLearn)
        .onMessage(ExchangeEnded.class, message -> onEnded(message.ended()))
        .onMessage(Polled.class, this::onPolled)
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .onSignal(PreRestart.class, signal -> closePolls())
        .onSignal(PostStop.class, signal -> closePolls())
        .build();
  }

  private Behavior<Command> closePolls() {
    polls.closeAll();
    return this;
  }

  /**
   * Returns monotonic time in ms, for measuring intervals. The wall clock is not used because it
   * can move backwards.
   */
  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(shared.clock().nanos());
  }

  private Behavior<Command> onTick() {
    Ring ring = owners.ring();
    long learnedCount = owners.learnedCount();
    if (ring != seenRing || learnedCount != seenLearnedCount) {
      seenRing = ring;
      seenLearnedCount = learnedCount;
      for (int range = 0; range < owners.ranges(); range++) {
        follow(owners.replicaSet(range));
      }
    }
    if (!nonOwnerReplicas.isEmpty()) {
      List.copyOf(nonOwnerReplicas.keySet()).forEach(this::advanceNonOwner);
      publish();
    }
    boolean isIdle = nonOwnerReplicas.isEmpty() && seenLearnedCount != -1;
    timers.startSingleTimer(Tick.INSTANCE, isIdle ? LONG_INTERVAL : INTERVAL);
    return this;
  }

  private Behavior<Command> onLearn(Learn message) {
    follow(owners.replicaSet(message.replicaSet().range()));
    return this;
  }

  private void follow(ReplicaSet replicaSet) {
    int range = replicaSet.range();
    ActorRef<ReplicaGuardian.Command> replica = setup.replicas().get(range);
    boolean isKnown =
        setup.statistics().of(range).filter(own -> own.replicaSet().equals(replicaSet)).isPresent();
    if (replica != null && !isKnown) {
      replica.tell(new OwnershipProtocol.Learn(replicaSet));
    }
    if (!replicaSet.isOwner(owners.self())) {
      if (replica != null) {
        trackNonOwner(replicaSet);
      }
      return;
    }
    if (nonOwnerReplicas.remove(range) != null) {
      endTransfer(range);
      publish();
      getContext()
          .getLog()
          .info("range {}: this node has become an owner; replica set: {}", range, replicaSet);
    }
    if (replica == null) {
      getContext().getLog().info("range {}: starting a replica for {}", range, replicaSet);
      begin(range, newTable(range, replicaSet.epoch()));
    }
  }

  /**
   * Returns a randomized table id, so that a new replica does not inherit the rows of a replica
   * that was dropped in the same epoch.
   */
  private TableId newTable(int range, int epoch) {
    TableId first = TableId.inEpoch(range, epoch);
    int some = shared.random().nextInt(TableId.TABLES_PER_EPOCH / 2);
    return TableId.range(range, first.taken() + some);
  }

  /** Starts or continues to track this node's replica of a range that the node does not own. */
  private void trackNonOwner(ReplicaSet replicaSet) {
    NonOwnerReplica nonOwner = nonOwnerReplicas.get(replicaSet.range());
    Optional<ReplicaStatistics.ReplicaSummary> replica = setup.statistics().of(replicaSet.range());
    if (nonOwner == null && replica.isPresent()) {
      int taken = replica.get().table().taken() / TableId.TABLES_PER_EPOCH;
      add(
          replicaSet.range(),
          new NonOwnerReplica(
              replicaSet, taken > replicaSet.epoch(), owners::localFirst, millis()));
    } else if (nonOwner != null) {
      nonOwner.learn(replicaSet);
    } else {
      seenLearnedCount = -1; // The replica is still loading, so check again at the next tick.
    }
  }

  private void add(int range, NonOwnerReplica nonOwner) {
    nonOwnerReplicas.put(range, nonOwner);
    timers.startSingleTimer(Tick.INSTANCE, INTERVAL);
  }

  private void begin(int range, TableId table) {
    // Replicas block on disk I/O, so they run on this actor's storage dispatcher.
    Props props = DispatcherSelector.sameAsParent();
    var replica = getContext().spawn(setup.replica().apply(table), table.persistenceId(), props);
    setup.replicas().put(range, replica);
  }

  private Behavior<Command> onFill(Fill message) {
    OwnerMessage.Fill fill = message.request();
    owners.learn(fill.replicaSet());
    boolean isFull = setup.diskFull().getAsBoolean();
    long missing = isFull ? 0 : Math.max(beginCopy(fill), setup.raft().missingBytes(fill.range()));
    if (missing > 0) {
      setup.onNoSpace().accept(missing);
    }
    boolean isRefused = isFull || missing > 0;
    boolean filled = isFilled(fill);
    message
        .replyTo()
        .tell(
            filled || !isRefused
                ? new OwnerMessage.FillStatus(fill.id(), filled)
                : fill.refusal(PeerMessage.Reason.DISK, "range " + fill.range()));
    publish();
    return this;
  }

  /**
   * Creates a pending replica, unless the range has a replica or must wait for other transfers. An
   * old replica of the range must be dropped first.
   *
   * @return how many bytes of disk space the range would lack even without other transfers
   */
  private long beginCopy(OwnerMessage.Fill fill) {
    int range = fill.range();
    long copying = nonOwnerReplicas.keySet().stream().filter(this::isCopying).count();
    if (isOutdated(fill)
        || setup.replicas().containsKey(range)
        || copying >= setup.concurrency().getAsInt()) {
      return 0;
    }
    long left = setup.handoffBytes().getAsLong() - DiskSpace.HANDOFF_COPIES * fill.bytes();
    long promised =
        progress.values().stream()
            .mapToLong(one -> Math.max(0, DiskSpace.HANDOFF_COPIES * one.total - one.done))
            .sum();
    if (fill.bytes() == 0 || left >= promised) {
      ReplicaSet replicaSet = owners.replicaSet(range);
      getContext()
          .getLog()
          .info(
              "range {}: transferring {} bytes to this node, a future owner; current owners: {}",
              range,
              fill.bytes(),
              replicaSet);
      add(range, new NonOwnerReplica(replicaSet, true, owners::localFirst, millis()));
      begin(range, newTable(range, replicaSet.epoch() + 1));
      return 0;
    }
    return Math.max(0, -left);
  }

  private boolean isOutdated(OwnerMessage.Fill fill) {
    return owners.replicaSet(fill.range()).epoch() > fill.replicaSet().epoch()
        || owners.owns(fill.range());
  }

  /** Returns whether a range counts as a running transfer. One that waits for an owner does not. */
  private boolean isCopying(int range) {
    Progress one = progress.get(range);
    return Objects.requireNonNull(nonOwnerReplicas.get(range)).isBeingFilled(owners::isReachable)
        || (one != null
            && one.awaitsRaft
            && isNextOwner(range)
            && owners.of(range).stream().allMatch(owners::isReachable));
  }

  /** After a change of plans, another node may come first, and may be waiting for a slot itself. */
  private boolean isNextOwner(int range) {
    return NextReplicaSet.in(owners.ring(), owners.replicaSet(range))
        .filter(next -> next.isOwner(owners.self()))
        .isPresent();
  }

  /** The Raft log comes second, because its leader has to keep entries for a learner. */
  private boolean isFilled(OwnerMessage.Fill fill) {
    int range = fill.range();
    NonOwnerReplica nonOwner = nonOwnerReplicas.get(range);
    if (isOutdated(fill) || nonOwner == null || !nonOwner.isPending()) {
      return owners.owns(range);
    }
    nonOwner.wanted(millis());
    Progress one = progress.computeIfAbsent(range, r -> new Progress(fill.giver(), millis()));
    one.total = fill.bytes();
    one.awaitsRaft = fill.hasRaftLog() && !(nonOwner.isFilled() && setup.raft().catchUp(range));
    return nonOwner.isFilled() && !one.awaitsRaft;
  }

  private void advanceNonOwner(int range) {
    NonOwnerReplica nonOwner = nonOwnerReplicas.get(range);
    ReplicaStatistics.ReplicaSummary replica = setup.statistics().of(range).orElse(null);
    if (replica == null) {
      return; // The replica is still loading from disk.
    }
    Objects.requireNonNull(nonOwner).setIncarnation(replica.status().incarnation());
    nonOwner.placedHere(owners.ring().target().get(range).contains(owners.self()));
    nonOwner.keepWhileOwnerUnreachable(millis(), owners::isReachable);
    if (nonOwner.canBeDropped(millis(), owners::isReachable)
        && !nonOwner.awaitsSuccessor(owners.members())) {
      end(range, nonOwner);
      return;
    }
    if (nonOwner.beginPoll(millis())) {
      poll(range);
    }
    for (NodeId peer : nonOwner.begin(millis(), owners::isReachable)) {
      setup.repairs().tell(new RepairScheduler.CatchUp(new Task(range, peer, true), exchangeEnded));
    }
  }

  /** Asks the owners directly, because an exchange cannot complete while this disk is full. */
  private void poll(int range) {
    polls.closeIf(polled -> polled == range);
    for (NodeId owner : owners.of(range)) {
      if (owners.isReachable(owner)) {
        long id = polls.add(range, getContext().getSelf(), Polled::new);
        shared
            .peers()
            .ask(owner, new OwnerMessage.FetchOwnerState(id, range), NonOwnerReplica.POLL_MILLIS);
      }
    }
  }

  private Behavior<Command> onPolled(Polled message) {
    Integer range = polls.close(message.reply().id());
    NonOwnerReplica nonOwner = range == null ? null : nonOwnerReplicas.get(range);
    if (nonOwner != null
        && message.reply() instanceof OwnerMessage.OwnerState state
        && state.caughtUp()) {
      nonOwner.reportedIntact(message.from(), state.replicaSet().epoch());
    }
    return this;
  }

  private void end(int range, NonOwnerReplica nonOwner) {
    getContext()
        .getLog()
        .info(
            "range {}: dropping this node's replica, because {}",
            range,
            nonOwner.isPending()
                ? "its transfer to this node was cancelled"
                : "this node is no longer an owner and the handoff has finished");
    nonOwnerReplicas.remove(range);
    endTransfer(range);
    Objects.requireNonNull(setup.replicas().remove(range))
        .tell(ReplicaGuardian.StopAndDelete.INSTANCE);
  }

  private void endTransfer(int range) {
    progress.remove(range);
    polls.closeIf(polled -> polled == range);
    setup.raft().endCatchUp(range);
  }

  private Behavior<Command> onEnded(Ended ended) {
    NonOwnerReplica nonOwner = nonOwnerReplicas.get(ended.task().range());
    if (nonOwner == null) {
      return this;
    }
    if (ended.end() instanceof ExchangeStep.OldReplica old && old.side() == ExchangeSide.OWN) {
      nonOwner.tooOldFor(ended.task().peer());
    }

    ExchangeStep.Completed whole = ended.end() instanceof ExchangeStep.Completed done ? done : null;
    nonOwner.ended(
        ended.task().peer(),
        whole != null ? incarnationOf(whole.own()) : 0,
        whole != null ? whole.peer().epoch() : 0,
        whole != null && whole.peer().caughtUp(),
        millis());
    advanceNonOwner(ended.task().range());
    return this;
  }

  /**
   * Returns the incarnation of this node's replica. Returns a wildcard if the replica reports none
   * because it has restarted and has not been checked for lost writes.
   */
  private static long incarnationOf(ReplicaStatus own) {
    return own.incarnation() == 0 ? NonOwnerReplica.ANY_INCARNATION : own.incarnation();
  }

  private void publish() {
    List<RangeTransfer> transfers = new ArrayList<>();
    nonOwnerReplicas.forEach((range, nonOwner) -> {
      Progress one = progress.get(range);
      if (nonOwner.isPending() && one != null) {
        transfers.add(transfer(range, one));
      }
    });
    setup.published().accept(List.copyOf(transfers));
  }

  private RangeTransfer transfer(int range, Progress one) {
    long eventual =
        setup.statistics().of(range).map(replica -> replica.statistics().bytes()).orElse(0L);
    one.done = Math.max(one.done, eventual + setup.raft().bytes(range));
    long done = one.done;
    long total = Math.max(one.total, done);
    long rate = done * 1000 / Math.max(1, millis() - one.startMillis);
    return new RangeTransfer(
        range, one.source, done, total, rate, rate == 0 ? -1 : (total - done + rate - 1) / rate);
  }
}
