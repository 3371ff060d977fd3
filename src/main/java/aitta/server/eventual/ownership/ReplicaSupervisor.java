package aitta.server.eventual.ownership;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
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
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.persistence.state.table.TableId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Starts and stops this node's replicas as owners change, tells them of new replica sets, and takes
 * care of the {@link NonOwnerReplica}s. Each node has one.
 */
public final class ReplicaSupervisor extends AbstractBehavior<ReplicaSupervisor.Command> {
  public sealed interface Command {}

  /**
   * Fill a pending replica, or report whether it is filled.
   *
   * @param reply called once, from this actor's thread
   */
  public record Fill(OwnerMessage.Fill question, ActorRef<PeerMessage.Reply> replyTo)
      implements Command {}

  /** Learn that this replica set was decided. */
  public record Learn(ReplicaSet replicaSet) implements Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  private record ExchangeEnded(Ended ended) implements Command {}

  /**
   * Parts.
   *
   * @param replicas this node's replicas by range; changed by this actor alone, read by anyone
   * @param replica makes the replica whose rows are in that table
   * @param concurrency how many pending replicas are filled at once
   * @param published told of the ranges that move here, after each possible change
   */
  public record Setup(
      ReplicaStatistics statistics,
      Map<Integer, ActorRef<ReplicaGuardian.Command>> replicas,
      Function<TableId, Behavior<ReplicaGuardian.Command>> replica,
      ActorRef<RepairScheduler.Command> repairs,
      BooleanSupplier diskFull,
      IntSupplier concurrency,
      Consumer<List<RangeTransfer>> published) {}

  /** Progress of a pending replica, for reports. */
  private static final class Progress {
    private final NodeId source;
    private final long startMillis;
    private long total;

    private Progress(NodeId source, long startMillis) {
      this.source = source;
      this.startMillis = startMillis;
    }
  }

  /** Interval of checks. A pending replica waits for half of it before it is started. */
  private static final Duration INTERVAL = Duration.ofMillis(50);

  /** Interval while this node has only replicas that it owns: whether the ring has changed. */
  private static final Duration LONG_INTERVAL = Duration.ofMillis(250);

  private final TimerScheduler<Command> timers;
  private final SharedContext shared;
  private final Owners owners;
  private final Setup setup;
  private final ActorRef<Ended> exchangeEnded;
  private final Map<Integer, NonOwnerReplica> nonOwnerReplicas = new TreeMap<>();
  private final Map<Integer, Progress> progress = new HashMap<>();
  private Ring seenRing;
  private long seenNews = -1;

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
    this.exchangeEnded = context.messageAdapter(Ended.class, ExchangeEnded::new);
  }

  public static Behavior<Command> create(SharedContext shared, Setup setup) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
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
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .build();
  }

  /** Monotonic time in ms, for differences alone: a wall clock may be set back. */
  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(shared.clock().nanos());
  }

  private Behavior<Command> onTick() {
    Ring ring = owners.ring();
    long news = owners.news();
    if (ring != seenRing || news != seenNews) {
      seenRing = ring;
      seenNews = news;
      for (int range = 0; range < owners.ranges(); range++) {
        follow(owners.replicaSet(range));
      }
    }
    if (!nonOwnerReplicas.isEmpty()) {
      List.copyOf(nonOwnerReplicas.keySet()).forEach(this::attend);
      publish();
    }
    boolean isIdle = nonOwnerReplicas.isEmpty() && seenNews != -1;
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
    if (replica != null) {
      replica.tell(new RangeReplica.Learn(replicaSet));
    }
    if (!replicaSet.isOwner(owners.self())) {
      if (replica != null) {
        attendTo(replicaSet);
      }
      return;
    }
    if (nonOwnerReplicas.remove(range) != null) {
      progress.remove(range);
      publish();
      getContext().getLog().info("range {}: this node is an owner now: {}", range, replicaSet);
    }
    if (replica == null) {
      getContext().getLog().info("range {}: starting a replica for {}", range, replicaSet);
      begin(range, newTable(range, replicaSet.epoch()));
    }
  }

  /** A table with a fresh name: what was dropped in the same epoch must not be found in it. */
  private TableId newTable(int range, int epoch) {
    TableId first = TableId.inEpoch(range, epoch);
    int some = shared.random().nextInt(TableId.TABLES_PER_EPOCH / 2);
    return TableId.range(range, first.taken() + some);
  }

  /** Looks after the replica of a range that this node does not own. */
  private void attendTo(ReplicaSet replicaSet) {
    NonOwnerReplica nonOwner = nonOwnerReplicas.get(replicaSet.range());
    Optional<ReplicaStatistics.ReplicaSummary> replica = setup.statistics().of(replicaSet.range());
    if (nonOwner == null && replica.isPresent()) {
      int taken = replica.get().table().taken() / TableId.TABLES_PER_EPOCH;
      add(
          replicaSet.range(),
          new NonOwnerReplica(replicaSet, taken > replicaSet.epoch(), millis()));
    } else if (nonOwner != null) {
      nonOwner.learn(replicaSet);
    } else {
      seenNews = -1; // being read from disk: look again at the next tick
    }
  }

  private void add(int range, NonOwnerReplica nonOwner) {
    nonOwnerReplicas.put(range, nonOwner);
    timers.startSingleTimer(Tick.INSTANCE, INTERVAL);
  }

  private void begin(int range, TableId table) {
    // On the dispatcher of this actor, as a replica waits for the disk.
    setup
        .replicas()
        .put(
            range,
            getContext()
                .spawn(
                    setup.replica().apply(table),
                    table.persistenceId(),
                    DispatcherSelector.sameAsParent()));
  }

  private Behavior<Command> onFill(Fill message) {
    OwnerMessage.Fill fill = message.question();
    owners.learn(fill.replicaSet());
    boolean filled = isFilled(fill);
    message
        .replyTo()
        .tell(
            filled || !setup.diskFull().getAsBoolean()
                ? new OwnerMessage.FillIs(fill.id(), filled)
                : new PeerMessage.Refused(
                    fill.id(), PeerMessage.Reason.DISK, "range " + fill.range()));
    publish();
    return this;
  }

  private boolean isFilled(OwnerMessage.Fill fill) {
    int range = fill.range();
    ReplicaSet replicaSet = owners.replicaSet(range);
    if (replicaSet.epoch() > fill.replicaSet().epoch() || replicaSet.isOwner(owners.self())) {
      return replicaSet.isOwner(owners.self());
    }
    NonOwnerReplica nonOwner = nonOwnerReplicas.get(range);
    if (nonOwner == null && !setup.replicas().containsKey(range) && hasRoom()) {
      getContext()
          .getLog()
          .info(
              "range {}: filling a pending replica, {} bytes; owners now: {}",
              range,
              fill.bytes(),
              replicaSet);
      nonOwner = new NonOwnerReplica(replicaSet, true, millis());
      add(range, nonOwner);
      progress.put(range, new Progress(fill.giver(), millis()));
      begin(range, newTable(range, replicaSet.epoch() + 1));
    }
    if (nonOwner == null || !nonOwner.isPending()) {
      return false; // a retiring replica goes first
    }
    nonOwner.wanted(millis());
    progress.computeIfAbsent(range, r -> new Progress(fill.giver(), millis())).total = fill.bytes();
    return nonOwner.isFilled();
  }

  private boolean hasRoom() {
    long filling =
        nonOwnerReplicas.values().stream()
            .filter(one -> one.isBeingFilled(owners::isReachable))
            .count();
    return filling < setup.concurrency().getAsInt() && !setup.diskFull().getAsBoolean();
  }

  private void attend(int range) {
    NonOwnerReplica nonOwner = nonOwnerReplicas.get(range);
    ReplicaStatistics.ReplicaSummary replica = setup.statistics().of(range).orElse(null);
    if (replica == null) {
      return; // being read from disk
    }
    nonOwner.incarnationIs(replica.status().incarnation());
    nonOwner.placedHere(owners.ring().target().get(range).contains(owners.self()));
    nonOwner.waits(millis(), owners::isReachable);
    if (nonOwner.isOver(millis(), owners::isReachable)) {
      end(range, nonOwner);
      return;
    }
    for (NodeId peer : nonOwner.begin(millis(), owners::isReachable)) {
      setup.repairs().tell(new RepairScheduler.CatchUp(new Task(range, peer, true), exchangeEnded));
    }
  }

  private void end(int range, NonOwnerReplica nonOwner) {
    getContext()
        .getLog()
        .info(
            "range {}: dropping this node's replica, {}",
            range,
            nonOwner.isPending() ? "it is not needed any more" : "the owners have all of it");
    nonOwnerReplicas.remove(range);
    progress.remove(range);
    setup.replicas().remove(range).tell(ReplicaGuardian.End.INSTANCE);
  }

  private Behavior<Command> onEnded(Ended ended) {
    NonOwnerReplica nonOwner = nonOwnerReplicas.get(ended.task().range());
    if (nonOwner == null) {
      return this;
    }
    if (ended.end() instanceof ExchangeStep.OldReplica old && old.side() == ExchangeSide.OWN) {
      nonOwner.tooOld();
    }
    boolean complete = ended.end() instanceof ExchangeStep.Completed;
    ExchangeStep.Completed whole = complete ? (ExchangeStep.Completed) ended.end() : null;
    nonOwner.ended(
        ended.task().peer(),
        complete ? incarnationOf(whole.own()) : 0,
        complete ? whole.peer().epoch() : 0,
        complete && whole.peer().caughtUp(),
        millis());
    attend(ended.task().range());
    return this;
  }

  /** Incarnation of this node's replica, which an unverified one does not tell. */
  private static long incarnationOf(ReplicaStatus own) {
    return own.incarnation() == 0 ? NonOwnerReplica.ANY_INCARNATION : own.incarnation();
  }

  private void publish() {
    List<RangeTransfer> transfers = new ArrayList<>();
    nonOwnerReplicas.forEach(
        (range, nonOwner) -> {
          Progress one = progress.get(range);
          if (nonOwner.isPending() && one != null) {
            transfers.add(transfer(range, one));
          }
        });
    setup.published().accept(List.copyOf(transfers));
  }

  private RangeTransfer transfer(int range, Progress one) {
    long done =
        setup.statistics().of(range).map(replica -> replica.statistics().bytes()).orElse(0L);
    long total = Math.max(one.total, done);
    long rate = done * 1000 / Math.max(1, millis() - one.startMillis);
    return new RangeTransfer(
        range, one.source, done, total, rate, rate == 0 ? -1 : (total - done + rate - 1) / rate);
  }
}
