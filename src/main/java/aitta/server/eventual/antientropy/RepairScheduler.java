package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.RangeRepair;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.antientropy.RangeExchanger.Ended;
import aitta.server.eventual.antientropy.RangeExchanger.Task;
import aitta.server.eventual.replica.ReplicaStatistics.ReplicaSummary;
import aitta.server.eventual.replica.TombstoneProtocol.Rebuild;
import aitta.server.support.throttle.RateLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * The actor that runs this node's anti-entropy exchanges, a few at a time, and records their
 * results. Exchanges are normally requested by the range's steward, a scheduler that runs on
 * Cluster Sharding. If the steward sends no request for too long, this actor starts them itself.
 */
public final class RepairScheduler extends AbstractBehavior<RepairScheduler.Command> {
  public sealed interface Command {}

  /**
   * Starts anti-entropy exchanges of a range with the other owners now.
   *
   * @param range the range, or -1 for all ranges
   */
  public record Begin(int range) implements Command {}

  /**
   * Starts exchanges with owners that are new or reachable again, because hinted handoff may not
   * have covered all writes that they missed. Send this command every few seconds, since it also
   * records which nodes are unreachable.
   *
   * @param hinted nodes with undelivered hints; their exchanges wait, because the hints deliver
   *     most of the missing data
   */
  public record CompareReturned(Set<NodeId> hinted) implements Command {}

  /**
   * Requests the results of this node's exchanges. The response is a {@link RangeMessage.Progress}
   * with this id.
   */
  public record Report(long id, ActorRef<PeerMessage.PeerResponse> replyTo) implements Command {}

  /**
   * Starts an exchange in which this node's replica catches up with a peer's. The response is sent
   * when the exchange has finished.
   */
  public record CatchUp(Task task, ActorRef<Ended> replyTo) implements Command {}

  private record ExchangeEnded(Ended ended) implements Command {}

  private enum CheckStewards implements Command {
    INSTANCE
  }

  /**
   * The rate and concurrency limits for one queue of anti-entropy exchanges.
   *
   * @param concurrency maximum number of concurrent exchanges; read on every use, so it may change
   */
  public record Lane(RateLimiter limiter, IntSupplier concurrency) {}

  /**
   * The dependencies and settings of the scheduler.
   *
   * @param owned limits for ranges that this node owns
   * @param moving separate limits for ranges that are moving to or from this node, so that they
   *     never wait for routine exchanges
   * @param epochs records the epoch of each completed exchange
   * @param interval how often each pair of owners compares a range
   */
  public record Setup(
      Lane owned,
      Lane moving,
      LocalReplicas replicas,
      ComparedEpochs epochs,
      Predecessors predecessors,
      SharedTransfers transfers,
      Duration interval,
      Totals totals) {}

  /** The keys of all exchanges, including those of ranges that this node no longer holds. */
  public record Totals(LongAdder keysCompared, LongAdder keysRepaired) {
    public Totals() {
      this(new LongAdder(), new LongAdder());
    }
  }

  /**
   * The number of intervals without a request from a range's scheduler (its steward) after which
   * the owners start anti-entropy and tombstone garbage collection themselves.
   */
  static final int SILENT_INTERVALS = 3;

  private static final int ALL = -1;

  private final SharedContext shared;
  private final Setup setup;
  private final ExchangeQueue owned;
  private final ExchangeQueue moving;
  private final Map<Integer, RepairProgress> progress = new HashMap<>();
  // For each range, the monotonic time at which an exchange was last requested.
  private final Map<Integer, Long> requestedNanos = new HashMap<>();
  private final Map<Task, List<ActorRef<Ended>>> callers = new HashMap<>();
  private final long startNanos;
  private final ActorRef<Ended> ended;

  private RepairScheduler(ActorContext<Command> context, SharedContext shared, Setup setup) {
    super(context);
    context.setLoggerName(RepairScheduler.class);
    this.shared = shared;
    this.setup = setup;
    this.owned = new ExchangeQueue(setup.owned().concurrency());
    this.moving = new ExchangeQueue(setup.moving().concurrency());
    this.startNanos = nanos();
    this.ended = context.messageAdapter(Ended.class, ExchangeEnded::new);
  }

  public static Behavior<Command> create(SharedContext shared, Setup setup) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(CheckStewards.INSTANCE, setup.interval());
          return new RepairScheduler(context, shared, setup);
        }));
  }

  /**
   * Triggers an immediate exchange between this node's replica of a range and another reachable
   * owner.
   */
  public static void compareNow(SharedContext shared, int range) {
    Owners owners = shared.owners();
    boolean mayBegin = owners.partnersIn(range).stream().anyMatch(owners::isReachable);
    Stream<NodeId> others = owners.othersOf(range).stream().filter(owners::isReachable);
    (mayBegin ? Stream.of(shared.self()) : others.limit(1))
        .forEach(owner -> shared.peers().ask(owner, new RangeMessage.StartRepair(0, range), 0));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Begin.class, this::onBegin)
        .onMessage(CatchUp.class, this::onCatchUp)
        .onMessage(Report.class, this::onReport)
        .onMessage(ExchangeEnded.class, message -> onEnded(message.ended()))
        .onMessageEquals(CheckStewards.INSTANCE, this::onCheckStewards)
        .onMessage(CompareReturned.class, this::onCompareReturned)
        .onSignal(PreRestart.class, signal -> onRestart())
        .build();
  }

  /**
   * Reports a failure to all waiting callers, because a restart stops the running exchanges. A
   * caller would otherwise wait forever and never request another exchange.
   */
  private Behavior<Command> onRestart() {
    ExchangeStep.End failed =
        new ExchangeStep.Failed("the repair scheduler restarted after an error; see the log");
    List.copyOf(callers.keySet())
        .forEach(task -> answerCallers(task, new Ended(task, failed, 0, 0)));
    return this;
  }

  private long nanos() {
    return shared.clock().nanos();
  }

  private Behavior<Command> onBegin(Begin message) {
    if (message.range() == ALL) {
      setup.replicas().ranges().forEach(this::requested);
    } else {
      requested(message.range());
    }
    beginNext();
    return this;
  }

  private void requested(int range) {
    requestedNanos.put(range, nanos());
    add(range);
  }

  private void add(int range) {
    for (NodeId partner : shared.owners().partnersIn(range)) {
      if (shared.owners().isReachable(partner)) {
        owned.add(new Task(range, partner, false));
      }
    }
  }

  private Behavior<Command> onCatchUp(CatchUp message) {
    callers.computeIfAbsent(message.task(), task -> new ArrayList<>(1)).add(message.replyTo());
    setup.transfers().catchUpRequested(message.task());
    (shared.owners().owns(message.task().range()) ? owned : moving).add(message.task());
    beginNext();
    return this;
  }

  private void beginNext() {
    begin(owned, setup.owned().limiter());
    begin(moving, setup.moving().limiter());
  }

  private void begin(ExchangeQueue queue, RateLimiter limiter) {
    for (Task task = queue.next(); task != null; task = queue.next()) {
      setup.epochs().begins(task.range(), task.peer());
      boolean needsCopy =
          setup.replicas().of(task.range()).filter(ReplicaSummary::isUnfilled).isPresent();
      ExchangeRound round =
          task.salvages()
              ? ExchangeRound.salvaging(task.range())
              : new ExchangeRound(task.range(), needsCopy);
      getContext()
          .spawnAnonymous(
              RangeExchanger.create(shared, limiter, setup.transfers(), task, round, ended));
    }
  }

  private Behavior<Command> onEnded(Ended ended) {
    Task task = ended.task();
    if (ended.end() instanceof ExchangeStep.Completed completed) {
      // The peer may have been repaired while this node was down, and may never start an exchange.
      ReplicaStatus peer = completed.peer();
      setup.replicas().recordPosition(task.range(), task.peer(), peer.incarnation(), peer.seqNr());
    }
    owned.ended(task);
    moving.ended(task);
    setup.totals().keysCompared().add(ended.keysCompared());
    setup.totals().keysRepaired().add(ended.keysRepaired());
    progress
        .computeIfAbsent(task.range(), range -> new RepairProgress())
        .ended(ended, shared.clock().millis());
    getContext().getLog().debug("{}: {}", task, ended.end());
    if (ended.end() instanceof ExchangeStep.OldReplica old && old.side() == ExchangeSide.OWN) {
      // The finding may be stale. The replica checks it, and logs an error if it is rebuilt.
      setup.replicas().send(task.range(), new Rebuild(old.incarnation(), old.collections()));
    }
    if (ended.end() instanceof ExchangeStep.Completed completed
        && completed.own().epoch() == completed.peer().epoch()) {
      setup.epochs().compared(task.range(), task.peer(), completed.own().epoch());
      if (!shared.owners().owns(task.range())) {
        setup
            .predecessors()
            .observed(task.range(), completed.own().incarnation(), task.peer(), completed.peer());
      }
    }
    answerCallers(task, ended);
    beginNext();
    return this;
  }

  private void answerCallers(Task task, Ended ended) {
    List<ActorRef<Ended>> waiting = callers.remove(task);
    if (waiting != null) {
      setup.transfers().catchUpEnded(task);
      waiting.forEach(one -> one.tell(ended));
    }
  }

  private Behavior<Command> onReport(Report message) {
    List<RangeRepair> ranges =
        setup.replicas().ranges().stream()
            .map(range -> progress.getOrDefault(range, new RepairProgress()).report(range))
            .toList();
    message.replyTo().tell(new RangeMessage.Progress(message.id(), ranges));
    return this;
  }

  private Behavior<Command> onCheckStewards() {
    long now = nanos();
    long limit = setup.interval().multipliedBy(SILENT_INTERVALS).toNanos();
    for (int range : setup.replicas().ranges()) {
      if (now - requestedNanos.getOrDefault(range, startNanos) >= limit) {
        add(range);
      }
    }
    beginNext();
    return this;
  }

  private Behavior<Command> onCompareReturned(CompareReturned message) {
    Owners owners = shared.owners();
    owners.otherMembers().stream()
        .filter(node -> !owners.isReachable(node))
        .forEach(node -> setup.epochs().markUnreachable(node, setup.replicas().ranges()));
    if (!message.hinted().contains(shared.self())) {
      setup.epochs().due(owners, setup.replicas().ranges()).stream()
          .filter(task -> !message.hinted().contains(task.peer()))
          .forEach(owned::add);
      beginNext();
    }
    return this;
  }

  /** Accumulates the results of one range's exchanges since this node started. Not thread-safe. */
  private static final class RepairProgress {
    private long lastRunMillis;
    private long keysCompared;
    private long keysRepaired;
    private final Map<NodeId, Boolean> inSync = new HashMap<>();

    void ended(Ended ended, long nowMillis) {
      keysCompared += ended.keysCompared();
      keysRepaired += ended.keysRepaired();
      if (ended.end() instanceof ExchangeStep.Completed completed) {
        lastRunMillis = nowMillis;
        inSync.put(ended.task().peer(), completed.inSync());
      }
    }

    RangeRepair report(int range) {
      boolean all = !inSync.isEmpty() && !inSync.containsValue(false);
      return new RangeRepair(range, lastRunMillis, keysCompared, keysRepaired, all);
    }
  }
}
