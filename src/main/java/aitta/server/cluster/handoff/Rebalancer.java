package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.Owners;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReconfigurationRound;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.support.throttle.Pace;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Moves ranges to their target owners in the ring. Each node runs one rebalancer, which handles the
 * ranges for which that node is the first reachable owner. It polls the current owners and the new
 * owner, and starts a Paxos round for the next replica set when {@link HandoffReadiness} allows it.
 *
 * <p>The number of concurrent changes is bounded, and a stalled change is suspended so that another
 * change can run. The actor stores nothing on disk, so another owner can take over at any point.
 */
public final class Rebalancer extends AbstractBehavior<Rebalancer.Command> {
  public sealed interface Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  private record Replied(int range, NodeId from, PeerMessage.PeerResponse reply)
      implements Command {}

  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration SCAN_INTERVAL = Duration.ofMillis(500);
  private static final int REQUEST_TIMEOUT_MILLIS = 2_000;
  private static final long REQUEST_TIMEOUT_NANOS =
      Duration.ofMillis(REQUEST_TIMEOUT_MILLIS).toNanos();
  private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  /**
   * The polling interval while a change waits only for the new owner to copy the range. Most ranges
   * of a joining node wait in this state for a long time. Polling them faster used several times
   * the CPU time of a moderate client load.
   */
  private static final long FILLING_PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  /** The interval at which the current owners are polled while the new owner copies the range. */
  private static final long REFRESH_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long SLOW_CHANGE_NANOS = Duration.ofSeconds(60).toNanos();

  /**
   * If a replica has accepted a proposal for the next replica set and no decision follows within
   * this time, the proposal is considered abandoned.
   */
  private static final long SEAL_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * The maximum number of ranges that one node moves concurrently. Paxos rounds that only resolve
   * an abandoned proposal do not count.
   */
  private static final int MAX_RUNNING = 32;

  /** With the default number of ranges, a join then takes minutes even under constant overload. */
  private static final Duration PACE_PERIOD = Duration.ofSeconds(3);

  private final TimerScheduler<Command> timers;
  private final SharedContext shared;
  private final Owners owners;
  private final IntPredicate isSealed;
  private final IntSupplier movePace;
  private final Map<Integer, RangeChange> running = new HashMap<>();
  // Stalled changes that were suspended so that other changes can run, keyed by range.
  private final Map<Integer, RangeChange> suspended = new HashMap<>();
  private final Map<Integer, Long> sealedSince = new HashMap<>();
  private long lastStartNanos;
  private int firstRange; // where the next scan starts, so that no range starves

  private Rebalancer(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SharedContext shared,
      IntPredicate isSealed,
      IntSupplier movePace) {
    super(context);
    this.timers = timers;
    context.setLoggerName(Rebalancer.class);
    this.shared = shared;
    this.owners = shared.owners();
    this.isSealed = isSealed;
    this.movePace = movePace;
    this.lastStartNanos = shared.clock().nanos();
  }

  /**
   * Creates the rebalancer of this node.
   *
   * @param isSealed whether this node's replica of a range has accepted a next replica set that is
   *     not yet decided
   * @param movePace how many changes may run at once, and start per {@link #PACE_PERIOD}. Even an
   *     empty range costs all its owners several exchanges, fsyncs and an election, which no limit
   *     on bytes covers
   */
  public static Behavior<Command> create(
      SharedContext shared, IntPredicate isSealed, IntSupplier movePace) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startSingleTimer(Tick.INSTANCE, INTERVAL);
          return new Rebalancer(context, timers, shared, isSealed, movePace);
        }));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .onMessage(Replied.class, this::onReplied)
        .onSignal(PreRestart.class, signal -> closeAll())
        .onSignal(PostStop.class, signal -> closeAll())
        .build();
  }

  private Behavior<Command> onTick() {
    long now = shared.clock().nanos();
    scan(now);
    List.copyOf(running.keySet()).forEach(range -> advance(range, now));
    timers.startSingleTimer(Tick.INSTANCE, running.isEmpty() ? SCAN_INTERVAL : INTERVAL);
    return this;
  }

  // Selecting the ranges to move

  private void scan(long now) {
    Ring ring = owners.ring();
    int ranges = owners.ranges();
    int first = firstRange;
    for (int i = 0; i < ranges; i++) {
      checkRange(ring, owners.replicaSet((first + i) % ranges), now);
    }
  }

  private void checkRange(Ring ring, ReplicaSet replicaSet, long now) {
    int range = replicaSet.range();
    boolean sealed = isLeftSealed(replicaSet, now);
    if (!sealed && !isFirst(replicaSet)) {
      forget(range); // Another node is responsible for this range, which is the common case.
      return;
    }
    Set<NodeId> gone = ring.removedOwnersOf(replicaSet);
    Optional<ReplicaSet> next = NextReplicaSet.in(ring, replicaSet);
    boolean mine = sealed || next.isPresent();
    RangeChange known = running.getOrDefault(range, suspended.get(range));
    if (known != null && (!mine || !known.readiness.isSame(replicaSet, next, gone))) {
      forget(range);
      known = null;
    }
    if (mine && !running.containsKey(range)) {
      RangeChange change =
          known == null
              ? new RangeChange(shared.peers(), new HandoffReadiness(replicaSet, next, gone), now)
              : known;
      if (sealed || (isStartDue(next.orElseThrow(), now) && acquireSlot(change.readiness, now))) {
        lastStartNanos = now;
        change.lastProgressNanos = now;
        suspended.remove(range);
        running.put(range, change);
        firstRange = range + 1;
      }
    }
    if (running.containsKey(range)) {
      running.get(range).sealed = sealed;
    }
  }

  /**
   * Returns whether the change may start without exceeding the pace or {@link #MAX_RUNNING}. At the
   * limit, a stalled change is suspended to make room, unless the new change needs an unreachable
   * node.
   */
  private boolean acquireSlot(HandoffReadiness readiness, long now) {
    if (running.values().stream().filter(change -> !change.sealed).count()
        < Math.min(MAX_RUNNING, movePace.getAsInt())) {
      return true;
    }
    Optional<Integer> heldUp =
        running.keySet().stream()
            .filter(range -> Objects.requireNonNull(running.get(range)).isLongHeldUp(now))
            .findFirst();
    if (heldUp.isEmpty() || !areReachable(readiness.needed())) {
      return false;
    }
    RangeChange change = Objects.requireNonNull(running.remove(heldUp.get()));
    change.open.closeAll();
    change.filling = false;
    // The new owner may discard its copy of the range while the change is suspended.
    change.readiness.filled(false);
    suspended.put(heldUp.get(), change);
    return true;
  }

  /**
   * While there are clients, a range also waits for the warm-up of its next owners, which is
   * bounded.
   */
  private boolean isStartDue(ReplicaSet next, long now) {
    int pace = movePace.getAsInt();
    return pace == Pace.UNLIMITED
        || (now - lastStartNanos >= PACE_PERIOD.toNanos() / pace
            && next.owners().stream()
                .noneMatch(node -> shared.peers().phases().of(node) == Phase.WARMING_UP));
  }

  private boolean areReachable(List<NodeId> nodes) {
    return nodes.stream().allMatch(owners::isReachable);
  }

  private boolean isFirst(ReplicaSet replicaSet) {
    for (NodeId owner : replicaSet.owners()) {
      if (owners.isReachable(owner)) {
        return owner.equals(owners.self());
      }
    }
    return false;
  }

  /**
   * Returns whether this node's replica accepted a proposal so long ago that the proposal counts as
   * abandoned. This node must then start a new Paxos round, because the replica rejects writes
   * until there is a decision.
   */
  private boolean isLeftSealed(ReplicaSet replicaSet, long now) {
    int range = replicaSet.range();
    if (!isSealed.test(range)) {
      sealedSince.remove(range);
      return false;
    }
    return now - sealedSince.computeIfAbsent(range, r -> now) >= SEAL_NANOS;
  }

  private void forget(int range) {
    RangeChange change = running.remove(range);
    if (change != null) {
      change.open.closeAll();
    }
    suspended.remove(range);
  }

  // Driving the change of one range

  private void advance(int range, long now) {
    RangeChange change = Objects.requireNonNull(running.get(range));
    if (!change.open.byId().isEmpty()) {
      if (now - change.untilNanos >= 0) {
        Set<NodeId> silent = Set.copyOf(change.open.byId().values());
        change.open.closeAll();
        silent.forEach(change::failed);
        decideNext(change);
      }
      return;
    }
    if (now - change.notBeforeNanos >= 0) {
      askForState(change);
    }
  }

  private void askForState(RangeChange change) {
    long now = shared.clock().nanos();
    change.ownersAsked =
        !change.readiness.isOnlyBeingFilled() || now - change.ownersAskedNanos >= REFRESH_NANOS;
    if (change.ownersAsked) {
      change.ownersAskedNanos = now;
      for (NodeId owner : change.readiness.owners()) {
        ask(change, owner, id -> new OwnerMessage.FetchOwnerState(id, change.range));
      }
    }
    change.filling |= change.readiness.haveAllOwnersResponded();
    Optional<NodeId> newOwner = change.readiness.newOwner();
    // A copy starts only when all owners have responded. The size is unknown before that, and the
    // copy would take resources from changes that can complete.
    if (change.filling && newOwner.isPresent()) {
      ask(change, newOwner.get(), id -> change.readiness.requestCopy(id, owners.self()));
    }
    if (change.open.byId().isEmpty()) {
      decideNext(change);
    }
  }

  private void ask(RangeChange change, NodeId node, LongFunction<PeerMessage.PeerRequest> what) {
    ActorRef<Command> self = getContext().getSelf();
    long id = change.open.add(node, self, (from, reply) -> new Replied(change.range, from, reply));
    change.untilNanos = shared.clock().nanos() + REQUEST_TIMEOUT_NANOS;
    shared.peers().ask(node, what.apply(id), REQUEST_TIMEOUT_MILLIS);
  }

  private Behavior<Command> onReplied(Replied message) {
    RangeChange change = running.get(message.range());
    if (change == null || change.open.close(message.reply().id()) == null) {
      return this;
    }
    NodeId from = message.from();
    if (message.reply() instanceof OwnerMessage.Voted voted && change.round != null) {
      change.round.replied(from, voted.reply());
      followRound(change);
      return this;
    }
    if (message.reply() instanceof OwnerMessage.OwnerState ownerState) {
      owners.learn(ownerState.replicaSet());
      change.readiness.recordState(from, ownerState);
    } else if (message.reply() instanceof OwnerMessage.FillStatus fill) {
      change.readiness.filled(fill.filled());
    } else {
      change.failed(from);
    }
    if (change.open.byId().isEmpty()) {
      decideNext(change);
    }
    return this;
  }

  private void decideNext(RangeChange change) {
    if (change.round != null) {
      followRound(change);
      return;
    }
    long now = shared.clock().nanos();
    change.lastProgressNanos = change.readiness.isHeldUp() ? change.lastProgressNanos : now;
    change.notBeforeNanos =
        now + (change.readiness.isOnlyBeingFilled() ? FILLING_PAUSE_NANOS : PAUSE_NANOS);
    Optional<ReplicaSet> proposal = change.readiness.proposal();
    if (proposal.isPresent() && change.ownersAsked) {
      propose(change, proposal.get());
      return;
    } else if (proposal.isPresent()) {
      askForState(change); // poll the owners again, so that the proposal uses fresh state
      return;
    }
    for (NodeId owner : change.readiness.toCompare()) {
      shared.peers().ask(owner, new RangeMessage.StartRepair(0, change.range), 0);
    }
    report(change, now);
  }

  private void report(RangeChange change, long now) {
    if (!change.reported && now - change.startNanos > SLOW_CHANGE_NANOS) {
      change.reported = true;
      getContext()
          .getLog()
          .warn(
              "Range {} has been moving from {} to {} for {} s and is still waiting: {}",
              change.range,
              change.readiness.replicaSet().owners(),
              owners.ring().target().get(change.range),
              SLOW_CHANGE_NANOS / 1_000_000_000,
              change.readiness.missing().orElse(""));
    }
  }

  // Deciding the next replica set

  private void propose(RangeChange change, ReplicaSet wanted) {
    change.open.closeAll();
    // The proposal number is random, so that this node never reuses a number, even after a restart.
    long above = change.highest == null ? 0 : change.highest.round();
    long number = above + 1 + shared.random().nextInt(1 << 30);
    change.round =
        new ReconfigurationRound(
            change.readiness.replicaSet(), wanted, new ProposalNumber(number, owners.self()));
    followRound(change);
  }

  private void followRound(RangeChange change) {
    int range = change.range;
    switch (Objects.requireNonNull(change.round).step()) {
      case ReconfigurationRound.Prepare prepare -> {
        for (NodeId owner : prepare.to()) {
          ask(
              change,
              owner,
              id -> new OwnerMessage.Prepare(id, range, prepare.epoch(), prepare.proposal()));
        }
      }
      case ReconfigurationRound.Accept accept -> {
        change.open.closeAll(); // The accept phase also includes owners that have not promised yet.
        for (NodeId owner : accept.to()) {
          ask(change, owner, id -> new OwnerMessage.Accept(id, accept.proposal(), accept.next()));
        }
      }
      case ReconfigurationRound.Done done -> decided(done.replicaSet());
      case ReconfigurationRound.GiveUp gaveUp -> {
        change.open.closeAll();
        change.highest = gaveUp.highest();
        change.round = null;
        change.notBeforeNanos = shared.clock().nanos() + shared.random().nextLong(5 * PAUSE_NANOS);
      }
      case ReconfigurationRound.Wait _ -> {
        if (change.open.byId().isEmpty()) {
          // All owners have responded, but too few of them agreed.
          change.round = null;
          change.notBeforeNanos = shared.clock().nanos() + PAUSE_NANOS;
        }
      }
    }
  }

  private void decided(ReplicaSet replicaSet) {
    getContext()
        .getLog()
        .info("range {}: the new replica set is {}", replicaSet.range(), replicaSet);
    forget(replicaSet.range());
    owners.learn(replicaSet);
    for (NodeId node : owners.members()) {
      if (!node.equals(owners.self()) && owners.isReachable(node)) {
        shared.peers().ask(node, new OwnerMessage.Decided(0, replicaSet), 0);
      }
    }
  }

  private Behavior<Command> closeAll() {
    running.values().forEach(change -> change.open.closeAll());
    return this;
  }
}
