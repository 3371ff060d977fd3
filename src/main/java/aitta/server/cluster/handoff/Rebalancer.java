package aitta.server.cluster.handoff;

import aitta.core.model.NodeId;
import aitta.core.ring.NextReplicaSet;
import aitta.core.ring.Owners;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReconfigurationRound;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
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
 * Moves ranges to where the ring wants them, those whose first reachable owner is this node: asks
 * the owners and the new owner for their state, and has the next replica set decided when {@link
 * HandoffReadiness} allows it. Works on a bounded number at a time; one that is held up makes way
 * for others. Each node has one. Keeps nothing on disk: the next owner takes over from where the
 * range stands.
 */
public final class Rebalancer extends AbstractBehavior<Rebalancer.Command> {
  public sealed interface Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  private record Replied(int range, NodeId from, PeerMessage.Reply reply) implements Command {}

  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration SCAN_INTERVAL = Duration.ofMillis(500);
  private static final int PATIENCE_MILLIS = 2_000;
  private static final long PATIENCE_NANOS = Duration.ofMillis(PATIENCE_MILLIS).toNanos();
  private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  /**
   * Pause while only a pending replica is not filled yet. Most ranges of a joining node wait for
   * that, and for long; asked more often, they took several times the processor time of a moderate
   * load.
   */
  private static final long FILLING_PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  /** Interval at which the owners are asked meanwhile. */
  private static final long REFRESH_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long LONG_NANOS = Duration.ofSeconds(60).toNanos();

  /** Age of a seal whose proposal is taken for abandoned. */
  private static final long SEAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** Changes that one node drives at a time, without those that end a seal. */
  private static final int MAX_RUNNING = 32;

  private final TimerScheduler<Command> timers;
  private final SharedContext shared;
  private final Owners owners;
  private final IntPredicate isSealed;
  private final Map<Integer, RangeChange> running = new HashMap<>();
  private final Map<Integer, RangeChange> resting = new HashMap<>(); // made way for others
  private final Map<Integer, Long> sealedSince = new HashMap<>();
  private Ring targetRing;
  private List<List<NodeId>> target = List.of();
  private int firstRange; // of the next scan, so that all get their turn

  private Rebalancer(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SharedContext shared,
      IntPredicate isSealed) {
    super(context);
    this.timers = timers;
    context.setLoggerName(Rebalancer.class);
    this.shared = shared;
    this.owners = shared.owners();
    this.isSealed = isSealed;
  }

  /**
   * Creates the rebalancer of this node.
   *
   * @param isSealed whether this node's replica of a range has accepted a next replica set that is
   *     not yet decided
   */
  public static Behavior<Command> create(SharedContext shared, IntPredicate isSealed) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startSingleTimer(Tick.INSTANCE, INTERVAL);
                  return new Rebalancer(context, timers, shared, isSealed);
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
    List.copyOf(running.keySet()).forEach(range -> goOn(range, now));
    timers.startSingleTimer(Tick.INSTANCE, running.isEmpty() ? SCAN_INTERVAL : INTERVAL);
    return this;
  }

  // Which ranges

  private void scan(long now) {
    Ring ring = owners.ring();
    if (ring != targetRing) {
      targetRing = ring;
      target = ring.target();
    }
    int ranges = owners.ranges();
    int first = firstRange;
    for (int i = 0; i < ranges; i++) {
      look(owners.replicaSet((first + i) % ranges), now);
    }
  }

  private void look(ReplicaSet replicaSet, long now) {
    int range = replicaSet.range();
    boolean sealed = isLeftSealed(replicaSet, now);
    if (!sealed && !isFirst(replicaSet)) {
      forget(range); // most ranges are another node's
      return;
    }
    Set<NodeId> gone = targetRing.goneFrom(replicaSet);
    Optional<ReplicaSet> next =
        replicaSet.owners().equals(target.get(range))
            ? Optional.empty()
            : NextReplicaSet.towards(replicaSet, target.get(range), gone);
    boolean mine = sealed || next.isPresent();
    RangeChange known = running.getOrDefault(range, resting.get(range));
    if (known != null && (!mine || !known.readiness.isSame(replicaSet, next, gone))) {
      forget(range);
      known = null;
    }
    if (mine && !running.containsKey(range)) {
      RangeChange one =
          known == null
              ? new RangeChange(new HandoffReadiness(replicaSet, next, gone), now)
              : known;
      if (sealed || hasPlace(one.readiness, now)) {
        one.goingNanos = now;
        resting.remove(range);
        running.put(range, one);
        firstRange = range + 1;
      }
    }
    if (running.containsKey(range)) {
      running.get(range).sealed = sealed;
    }
  }

  /** Whether the change may run now. One that needs an unreachable node takes no other's place. */
  private boolean hasPlace(HandoffReadiness readiness, long now) {
    if (running.values().stream().filter(one -> !one.sealed).count() < MAX_RUNNING) {
      return true;
    }
    Optional<Integer> heldUp =
        running.keySet().stream().filter(range -> running.get(range).isLongHeldUp(now)).findFirst();
    if (heldUp.isEmpty() || !areReachable(readiness.needed())) {
      return false;
    }
    RangeChange one = running.remove(heldUp.get());
    one.close(shared.peers());
    one.filling = false;
    one.readiness.filled(false); // it may be dropped meanwhile
    resting.put(heldUp.get(), one);
    return true;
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

  /** Whether this node's replica has been sealed for so long that this node may end the seal. */
  private boolean isLeftSealed(ReplicaSet replicaSet, long now) {
    int range = replicaSet.range();
    if (!isSealed.test(range)) {
      sealedSince.remove(range);
      return false;
    }
    return now - sealedSince.computeIfAbsent(range, r -> now) >= SEAL_NANOS;
  }

  private void forget(int range) {
    RangeChange one = running.remove(range);
    if (one != null) {
      one.close(shared.peers());
    }
    resting.remove(range);
  }

  // One range

  private void goOn(int range, long now) {
    RangeChange one = running.get(range);
    if (!one.open.isEmpty()) {
      if (now - one.untilNanos >= 0) {
        Set<NodeId> silent = Set.copyOf(one.open.values());
        one.close(shared.peers());
        silent.forEach(one::failed);
        decideNext(range, one);
      }
      return;
    }
    if (now - one.notBeforeNanos >= 0) {
      askForState(range, one);
    }
  }

  private void askForState(int range, RangeChange one) {
    long now = shared.clock().nanos();
    one.ownersAsked =
        !one.readiness.isOnlyBeingFilled() || now - one.ownersAskedNanos >= REFRESH_NANOS;
    if (one.ownersAsked) {
      one.ownersAskedNanos = now;
      for (NodeId owner : one.readiness.owners()) {
        ask(range, one, owner, id -> new OwnerMessage.AskStands(id, range));
      }
    }
    one.filling |= one.readiness.isHeardOfAll() || areReachable(one.readiness.owners());
    NodeId source = one.readiness.formerOwner().orElse(owners.self());
    one.readiness
        .newOwner()
        .filter(node -> one.filling) // else it would take room from what can be decided
        .ifPresent(
            node ->
                ask(
                    range,
                    one,
                    node,
                    id ->
                        new OwnerMessage.Fill(
                            id, one.readiness.replicaSet(), source, one.readiness.bytes())));
    if (one.open.isEmpty()) {
      decideNext(range, one);
    }
  }

  private void ask(
      int range, RangeChange one, NodeId node, LongFunction<PeerMessage.Question> what) {
    ActorRef<Command> self = getContext().getSelf();
    long id = shared.peers().open(self, (from, reply) -> new Replied(range, from, reply));
    one.open.put(id, node);
    one.untilNanos = shared.clock().nanos() + PATIENCE_NANOS;
    shared.peers().ask(node, what.apply(id), PATIENCE_MILLIS);
  }

  private Behavior<Command> onReplied(Replied message) {
    RangeChange one = running.get(message.range());
    shared.peers().close(message.reply().id());
    if (one == null || one.open.remove(message.reply().id()) == null) {
      return this;
    }
    NodeId from = message.from();
    if (message.reply() instanceof OwnerMessage.Voted voted && one.round != null) {
      one.round.replied(from, voted.reply());
      followRound(message.range(), one);
      return this;
    }
    if (message.reply() instanceof OwnerMessage.Stands stands) {
      owners.learn(stands.replicaSet());
      one.readiness.stands(from, stands);
    } else if (message.reply() instanceof OwnerMessage.FillIs fill) {
      one.readiness.filled(fill.filled());
    } else {
      one.failed(from);
    }
    if (one.open.isEmpty()) {
      decideNext(message.range(), one);
    }
    return this;
  }

  private void decideNext(int range, RangeChange one) {
    if (one.round != null) {
      followRound(range, one);
      return;
    }
    long now = shared.clock().nanos();
    one.goingNanos = one.readiness.isHeldUp() ? one.goingNanos : now;
    one.notBeforeNanos =
        now + (one.readiness.isOnlyBeingFilled() ? FILLING_PAUSE_NANOS : PAUSE_NANOS);
    Optional<ReplicaSet> proposal = one.readiness.proposal();
    if (proposal.isPresent() && one.ownersAsked) {
      propose(range, one, proposal.get());
      return;
    } else if (proposal.isPresent()) {
      askForState(range, one); // now that it counts
      return;
    }
    for (NodeId owner : one.readiness.toCompare()) {
      shared.peers().ask(owner, new RangeMessage.StartRepair(0, range), 0);
    }
    report(range, one, now);
  }

  private void report(int range, RangeChange one, long now) {
    if (!one.reported && now - one.startNanos > LONG_NANOS) {
      one.reported = true;
      getContext()
          .getLog()
          .warn(
              "range {}: has been moving from {} to {} for {} s: {}",
              range,
              one.readiness.replicaSet(),
              target.get(range),
              LONG_NANOS / 1_000_000_000,
              one.readiness.missing().orElse(""));
    }
  }

  // Deciding the next replica set

  private void propose(int range, RangeChange one, ReplicaSet wanted) {
    one.close(shared.peers());
    // Random, so that no two proposals of this node share a number, not even after a restart.
    long above = one.highest == null ? 0 : one.highest.round();
    long number = above + 1 + shared.random().nextInt(1 << 30);
    one.round =
        new ReconfigurationRound(
            one.readiness.replicaSet(), wanted, new ProposalNumber(number, owners.self()));
    followRound(range, one);
  }

  private void followRound(int range, RangeChange one) {
    ReconfigurationRound.Step step = one.round.step();
    if (step instanceof ReconfigurationRound.Prepare prepare) {
      for (NodeId owner : prepare.to()) {
        ask(
            range,
            one,
            owner,
            id -> new OwnerMessage.Prepare(id, range, prepare.epoch(), prepare.proposal()));
      }
    } else if (step instanceof ReconfigurationRound.Accept accept) {
      one.close(
          shared.peers()); // owners that have not promised yet are asked to accept all the same
      for (NodeId owner : accept.to()) {
        ask(range, one, owner, id -> new OwnerMessage.Accept(id, accept.proposal(), accept.next()));
      }
    } else if (step instanceof ReconfigurationRound.Done done) {
      decided(done.replicaSet());
    } else if (step instanceof ReconfigurationRound.GiveUp gaveUp) {
      one.close(shared.peers());
      one.highest = gaveUp.highest();
      one.round = null;
      one.notBeforeNanos = shared.clock().nanos() + shared.random().nextLong(5 * PAUSE_NANOS);
    } else if (one.open.isEmpty()) { // all have answered, and they are too few
      one.round = null;
      one.notBeforeNanos = shared.clock().nanos() + PAUSE_NANOS;
    }
  }

  private void decided(ReplicaSet replicaSet) {
    getContext().getLog().info("range {}: decided {}", replicaSet.range(), replicaSet);
    forget(replicaSet.range());
    owners.learn(replicaSet);
    for (NodeId node : owners.members()) {
      if (!node.equals(owners.self()) && owners.isReachable(node)) {
        shared.peers().ask(node, new OwnerMessage.Decided(0, replicaSet), 0);
      }
    }
  }

  private Behavior<Command> closeAll() {
    running.values().forEach(one -> one.close(shared.peers()));
    return this;
  }
}
