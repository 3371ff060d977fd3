package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.engine.RollbackCheck;
import aitta.server.cluster.peer.OpenRequests;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.RangeIncarnation;
import aitta.server.eventual.antientropy.RangeExchanger.Ended;
import aitta.server.eventual.antientropy.RangeExchanger.Task;
import aitta.server.eventual.antientropy.RecoveryExchanges.Attempt;
import aitta.server.eventual.antientropy.RecoveryExchanges.Gain;
import aitta.server.eventual.antientropy.ReplicaVerification.Verdict;
import aitta.server.eventual.replica.RecoveryProtocol;
import aitta.server.eventual.replica.RecoveryProtocol.Gathered;
import aitta.server.eventual.replica.RecoveryProtocol.MergeOutdated;
import aitta.server.eventual.replica.ReplicaStatistics.ReplicaSummary;
import aitta.server.eventual.replica.TombstoneProtocol.Rebuild;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.persistence.state.table.Holes;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
 * The actor that drives the recovery of this node's replicas until they are caught up. It asks the
 * other owners to confirm that restarted replicas have lost no writes, and schedules anti-entropy
 * exchanges for replicas that have lost data. Each node runs one such actor.
 */
public final class RecoverySupervisor extends AbstractBehavior<RecoverySupervisor.Command> {
  public sealed interface Command {}

  /**
   * Reports that an operator accepts the loss of a range's writes that no reachable member has. The
   * replica counts as caught up once it has the data of all reachable members.
   */
  public record AcceptLoss(int range) implements Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  private record Confirmed(NodeId from, PeerMessage.PeerResponse reply) implements Command {}

  private record ExchangeEnded(Ended ended) implements Command {}

  /**
   * The dependencies of the recovery supervisor.
   *
   * @param suspect whether this node's replicas may have lost the last writes that they
   *     acknowledged; false once all replicas have caught up
   * @param copied whether the data directory is a copy, so that the original may have newer data;
   *     false once all replicas have caught up
   * @param rollbacks receives the evidence that the whole data directory was rolled back
   * @param repairs the actor that runs the anti-entropy exchanges
   * @param allCaughtUp called whenever the last replica catches up, and once at startup if all
   *     replicas are already caught up
   */
  public record Setup(
      LocalReplicas replicas,
      Predecessors predecessors,
      BooleanSupplier suspect,
      BooleanSupplier copied,
      RollbackCheck rollbacks,
      ActorRef<RepairScheduler.Command> repairs,
      Runnable allCaughtUp) {}

  private record PendingVerification(NodeId to, List<RangeIncarnation> asked, long askedNanos) {}

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** The polling interval while at least one replica has not caught up. */
  private static final Duration SHORT_INTERVAL = Duration.ofMillis(100);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  private final SharedContext shared;
  private final Owners owners;
  private final LocalReplicas replicas;
  private final Setup setup;
  private final TimerScheduler<Command> timers;
  private final ActorRef<Ended> exchangeEnded;
  private final ReplicaVerification verification;
  private final RecoveryExchanges exchanges = new RecoveryExchanges();
  private final OpenRequests<PendingVerification> open;
  private final Map<NodeId, Long> askedNanos = new HashMap<>();
  private final Map<Task, Attempt> attempts = new HashMap<>();
  // For each range, the incarnation of the recovering replica whose loss an operator has accepted.
  private final Map<Integer, Long> accepted = new HashMap<>();
  // The last result, other than a failure, of each exchange since the loss was accepted.
  private final Map<Attempt, ExchangeStep.End> answers = new HashMap<>();
  private final RecoveryLog log;
  private boolean wasIdle; // True if no replica was recovering at the previous tick.

  private RecoverySupervisor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SharedContext shared,
      Setup setup) {
    super(context);
    this.timers = timers;
    this.open = new OpenRequests<>(shared.peers());
    context.setLoggerName(RecoverySupervisor.class);
    this.shared = shared;
    this.owners = shared.owners();
    this.replicas = setup.replicas();
    this.setup = setup;
    this.verification = new ReplicaVerification(this::mayHaveLostWrites);
    this.exchangeEnded = context.messageAdapter(Ended.class, ExchangeEnded::new);
    this.log = new RecoveryLog(context.getLog(), millis());
  }

  public static Behavior<Command> create(SharedContext shared, Setup setup) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startSingleTimer(Tick.INSTANCE, SHORT_INTERVAL);
          return new RecoverySupervisor(context, timers, shared, setup);
        }));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .onMessage(AcceptLoss.class, this::onAcceptLoss)
        .onMessage(Confirmed.class, this::onConfirmed)
        .onMessage(ExchangeEnded.class, message -> onExchangeEnded(message.ended()))
        .onSignal(PreRestart.class, signal -> closeAll())
        .onSignal(PostStop.class, signal -> closeAll())
        .build();
  }

  /**
   * Returns monotonic time in ms, for measuring intervals. The wall clock is not used because it
   * can move backwards.
   */
  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(shared.clock().nanos());
  }

  private Behavior<Command> onAcceptLoss(AcceptLoss accept) {
    replicas.of(accept.range()).ifPresent(one -> accepted.put(accept.range(), one.incarnation()));
    return onTick();
  }

  private Behavior<Command> onTick() {
    Map<Integer, ReplicaSummary> unverified = new HashMap<>();
    Map<Integer, ReplicaSummary> catchingUp = new HashMap<>();
    Set<Integer> ranges = ownedRanges();
    int caughtUp = 0;
    for (int range : ranges) {
      ReplicaSummary replica = replicas.of(range).orElse(null);
      if (replica == null) {
        continue;
      }
      // Setting a table aside loses nothing, whereas any further loss needs a new acceptance.
      if (replica.status().hasOutdatedTable() && replica.status().lost().isEmpty()) {
        accepted.replace(range, replica.incarnation());
      } else if (!isAccepted(range, replica.incarnation())) {
        accepted.remove(range);
      }
      if (replica.recovery() != RecoveryState.UNVERIFIED) {
        setup.rollbacks().ended(RollbackCheck.Replica.eventual(range));
      }
      if (replica.recovery() == RecoveryState.UNVERIFIED) {
        unverified.put(range, replica);
      } else if (replica.recovery() == RecoveryState.CATCHING_UP) {
        catchingUp.put(range, replica);
      } else {
        caughtUp++;
        accepted.remove(range);
      }
    }
    answers.keySet().removeIf(one -> !isAccepted(one.range(), one.incarnation()));
    if (log.note(ranges.size(), caughtUp, unverified.size(), catchingUp.size(), millis())) {
      setup.allCaughtUp().run();
    }
    boolean isIdle = unverified.isEmpty() && catchingUp.isEmpty() && open.byId().isEmpty();
    if (!isIdle || !wasIdle) {
      confirm(unverified);
      if (!setup.copied().getAsBoolean()) {
        unverified
            .entrySet()
            .removeIf(one -> !isAccepted(one.getKey(), one.getValue().incarnation()));
      }
      catchingUp.putAll(unverified);
      catchUp(catchingUp);
    }
    wasIdle = isIdle;
    timers.startSingleTimer(Tick.INSTANCE, caughtUp < ranges.size() ? SHORT_INTERVAL : INTERVAL);
    return this;
  }

  /**
   * Returns the ranges that this node owns. The node may also have replicas of ranges that are
   * moving to or from it, but those replicas serve no reads.
   */
  private Set<Integer> ownedRanges() {
    return replicas.ranges().stream().filter(owners::owns).collect(Collectors.toSet());
  }

  private void confirm(Map<Integer, ReplicaSummary> unverified) {
    verification.retain(unverified.keySet());
    unverified.forEach((range, replica) ->
        verification.add(
            new RangeIncarnation(range, replica.incarnation(), replica.seqNrToVerify()),
            owners.othersOf(range)));
    settle(unverified);
    open.closeIf(one -> shared.clock().nanos() - one.askedNanos() > RESPONSE_TIMEOUT.toNanos());
    Set<NodeId> waited =
        open.byId().values().stream()
            .map(PendingVerification::to)
            .collect(Collectors.toCollection(HashSet::new));
    verification
        .pendingRequests(owners::isReachable)
        .forEach((node, positions) -> {
          if (!waited.contains(node) && isDue(node)) {
            ask(node, positions);
          }
        });
  }

  private boolean isDue(NodeId node) {
    Long last = askedNanos.get(node);
    return last == null || shared.clock().nanos() - last >= INTERVAL.toNanos();
  }

  private void ask(NodeId node, List<RangeIncarnation> positions) {
    askedNanos.put(node, shared.clock().nanos());
    PendingVerification pending = new PendingVerification(node, positions, shared.clock().nanos());
    long id = open.add(pending, getContext().getSelf(), Confirmed::new);
    shared
        .peers()
        .ask(node, new RangeMessage.Confirm(id, positions), (int) RESPONSE_TIMEOUT.toMillis());
  }

  private Behavior<Command> onConfirmed(Confirmed message) {
    PendingVerification request = open.close(message.reply().id());
    if (request != null && message.reply() instanceof RangeMessage.Confirmed response) {
      verification.onResponse(
          message.from(), request.asked(), setOf(response.confirmed()), setOf(response.denied()));
      Map<Integer, ReplicaSummary> unverified = new HashMap<>();
      for (RangeIncarnation position : request.asked()) {
        replicas
            .of(position.range())
            .filter(replica -> replica.incarnation() == position.incarnation())
            .filter(replica -> replica.recovery() == RecoveryState.UNVERIFIED)
            .ifPresent(replica -> unverified.put(position.range(), replica));
      }
      for (int range : response.rolledBack()) {
        ReplicaSummary replica = unverified.get(range);
        if (replica != null && replica.status().lost().isEmpty() && !mayHaveLostWrites()) {
          setup.rollbacks().fail(RollbackCheck.Replica.eventual(range), message.from());
        }
      }
      for (int range : response.raftRanges()) {
        if (unverified.containsKey(range) && !mayHaveLostWrites()) {
          setup.rollbacks().includeStrong(range, owners.othersOf(range));
        }
      }
      for (RangeIncarnation asked : request.asked()) {
        setup.rollbacks().responded(RollbackCheck.Replica.eventual(asked.range()), message.from());
      }
      settle(unverified);
    }
    return this;
  }

  private static Set<Integer> setOf(int[] ranges) {
    return IntStream.of(ranges).boxed().collect(Collectors.toSet());
  }

  private void settle(Map<Integer, ReplicaSummary> unverified) {
    if (setup.rollbacks().hasFailed()) {
      return; // The node restarts, and then recovers as a copy.
    }
    unverified.forEach((range, replica) -> {
      // A damaged replica in a suspect directory needs no check, because it waits for all
      // owners.
      Verdict verdict =
          mayHaveLostWrites() && !replica.status().lost().isEmpty()
              ? Verdict.CONFIRMED
              : verification.verdict(range, owners::isReachable);
      // A replica in a copied data directory must also complete anti-entropy exchanges first.
      if (verdict == Verdict.CONFIRMED && !setup.copied().getAsBoolean()) {
        apply(RecoveryProtocol.Verdict.CONFIRMED, range, replica);
      } else if (verdict == Verdict.DENIED) {
        getContext()
            .getLog()
            .warn(
                "range {}: another owner has seen a later state of this node's replica, so the"
                    + " replica has lost writes and will catch up from the other owners. Check"
                    + " the disk, unless it was restored from an older copy",
                range);
        apply(RecoveryProtocol.Verdict.DENIED, range, replica);
      }
    });
  }

  private void apply(RecoveryProtocol.Verdict verdict, int range, ReplicaSummary replica) {
    replicas.send(range, new RecoveryProtocol.ApplyVerdict(verdict, replica.incarnation()));
  }

  private boolean mayHaveLostWrites() {
    return setup.suspect().getAsBoolean() || setup.copied().getAsBoolean();
  }

  /**
   * Returns whether a damaged replica may rely on the keys that it has intact. It waits for absent
   * owners only if its whole data directory may be outdated.
   */
  private boolean hasGathered(int range) {
    return exchanges.hasGathered(range)
        || !mayHaveLostWrites() && exchanges.hasGathered(range, owners::isReachable);
  }

  private Holes withoutQuorum(int range) {
    return exchanges.withoutQuorum(range, owners.replicaSet(range).n());
  }

  private boolean isAccepted(int range, long incarnation) {
    return Long.valueOf(incarnation).equals(accepted.get(range));
  }

  /**
   * Returns whether a sole owner must not count as caught up by itself. Either its other owners
   * were removed by force, or it has lost data that an outdated table may hold.
   */
  private boolean awaitsOperator(int range, ReplicaSummary replica) {
    ReplicaSet set = owners.replicaSet(range);
    boolean mayHaveCopy = replica.status().hasOutdatedTable();
    return set.n() == 1
        && !isAccepted(range, replica.incarnation())
        && (owners.isForced(set) || mayHaveCopy && replica.recovery() == RecoveryState.CATCHING_UP);
  }

  private boolean mustMergeOutdated(int range, ReplicaSummary replica) {
    return isAccepted(range, replica.incarnation()) && replica.status().hasOutdatedTable();
  }

  private void catchUp(Map<Integer, ReplicaSummary> catchingUp) {
    catchingUp.entrySet().removeIf(one -> awaitsOperator(one.getKey(), one.getValue()));
    exchanges.retain(catchingUp.keySet());
    catchingUp.forEach((range, replica) -> {
      List<NodeId> others = owners.localFirst(owners.othersOf(range));
      ReplicaSet set = owners.replicaSet(range);
      boolean isNewcomer = replica.canVerifyPeer() || replica.predecessor() != null;
      Optional<NodeId> replaced =
          setup
              .predecessors()
              .of(set, replica.incarnation())
              .filter(node -> set.isNewOwner(owners.self()) && owners.members().contains(node));
      if (mustMergeOutdated(range, replica)) {
        List<NodeId> reachable = others.stream().filter(owners::isReachable).toList();
        exchanges.add(range, replica.incarnation(), reachable, null);
      } else if (isAccepted(range, replica.incarnation())) {
        List<NodeId> survivors =
            owners.otherMembers().stream().filter(owners::isReachable).toList();
        exchanges.addAccepted(range, replica.incarnation(), survivors);
      } else if (replica.recovery() == RecoveryState.UNVERIFIED) {
        exchanges.addCopied(range, replica.incarnation(), others);
      } else if (set.n() == 1 && replaced.isEmpty()) {
        exchanges.addSoleOwner(range, replica.incarnation(), owners.otherMembers());
      } else if (setup.copied().getAsBoolean() && set.isNewOwner(owners.self())) {
        exchanges.addCopiedNewOwner(range, replica.incarnation(), others, replica.predecessor());
      } else if (!isNewcomer && set.hasShrunkToEven()) {
        List<NodeId> previous =
            set.before().stream().filter(owners.otherMembers()::contains).toList();
        exchanges.addAfterShrinking(range, replica.incarnation(), others, previous);
      } else {
        NodeId predecessor = replaced.orElse(replica.predecessor());
        exchanges.add(range, replica.incarnation(), others, predecessor);
      }
    });
    catchingUp.forEach((range, replica) -> {
      boolean isVerified =
          replica.recovery() == RecoveryState.CATCHING_UP
              || verification.verdict(range, owners::isReachable) == Verdict.CONFIRMED;
      if (mustMergeOutdated(range, replica)) {
        if (exchanges.hasGathered(range)) {
          replicas.send(range, new MergeOutdated(replica.incarnation(), withoutQuorum(range)));
        }
      } else if (isAccepted(range, replica.incarnation()) && exchanges.hasCaughtUp(range)) {
        apply(RecoveryProtocol.Verdict.LOSS_ACCEPTED, range, replica);
      } else if (isVerified && exchanges.hasCaughtUp(range)) {
        apply(RecoveryProtocol.Verdict.CAUGHT_UP, range, replica);
      } else if (replica.recovery() == RecoveryState.CATCHING_UP && hasGathered(range)) {
        replicas.send(range, new Gathered(replica.incarnation(), withoutQuorum(range)));
      }
    });
    for (Attempt attempt : exchanges.begin(millis(), owners::isReachable)) {
      Task task = new Task(attempt.range(), attempt.peer(), true, mustSalvage(attempt));
      attempts.put(task, attempt);
      setup.repairs().tell(new RepairScheduler.CatchUp(task, exchangeEnded));
    }
  }

  private Behavior<Command> onExchangeEnded(Ended ended) {
    Attempt attempt = attempts.remove(ended.task());
    if (attempt != null) {
      Holes unreliable =
          ended.end() instanceof ExchangeStep.Completed completed
              ? completed.peer().unreliableRows()
              : Holes.ALL;
      exchanges.ended(attempt, gainOf(attempt, ended), unreliable, millis());
      log.exchanged(ended.keysRepaired());
      if (isAccepted(attempt.range(), attempt.incarnation())
          && !(ended.end() instanceof ExchangeStep.Failed)) {
        answers.put(attempt, ended.end());
        rebuildIfBehind(attempt, ended.end());
      }
    }
    return this;
  }

  /** Returns whether every reachable owner has had the chance to supply missing rounds. */
  private boolean hasAskedAllOwners(Attempt attempt) {
    return owners.othersOf(attempt.range()).stream()
        .filter(owners::isReachable)
        .allMatch(
            one -> answers.containsKey(new Attempt(attempt.range(), attempt.incarnation(), one)));
  }

  /** A recovering owner merges its own outdated table. Any other outdated replica is copied. */
  private boolean mustSalvage(Attempt attempt) {
    return answers.get(attempt) instanceof ExchangeStep.RoundsMissing missing
        && missing.behind() == ExchangeSide.PEER
        && (missing.peer().caughtUp() || !owners.of(attempt.range()).contains(attempt.peer()))
        && hasAskedAllOwners(attempt);
  }

  /** After an accepted loss, a replica no longer waits for rounds that no owner supplies. */
  private void rebuildIfBehind(Attempt attempt, ExchangeStep.End end) {
    long incarnation = attempt.incarnation();
    if (end instanceof ExchangeStep.RoundsMissing missing
        && missing.behind() == ExchangeSide.OWN
        && hasAskedAllOwners(attempt)) {
      replicas.send(attempt.range(), new Rebuild(incarnation, missing.peer().collections()));
    } else if (end instanceof ExchangeStep.OldReplica old && old.side() == ExchangeSide.OWN) {
      replicas.send(attempt.range(), new Rebuild(incarnation, old.collections()));
    }
  }

  private Gain gainOf(Attempt attempt, Ended ended) {
    ExchangeStep.End end = ended.end();
    boolean isAccepted = isAccepted(attempt.range(), attempt.incarnation());
    boolean isOwner = owners.of(attempt.range()).contains(attempt.peer());
    if (isAccepted && end instanceof ExchangeStep.RoundsMissing missing) {
      return ended.task().salvages() && missing.behind() == ExchangeSide.PEER
          ? Gain.ALL
          : Gain.NONE;
    }
    if (end instanceof ExchangeStep.NoReplica) {
      return Gain.ALL;
    }
    if (!(end instanceof ExchangeStep.Completed completed)
        || !isOf(attempt, completed.own().incarnation())
        || !isUnderOneEpoch(attempt.range(), completed)) {
      return Gain.NONE;
    }
    // The copy of a future owner may lack writes, so only an operator can settle for it.
    ReplicaSet set = owners.replicaSet(attempt.range());
    if (!isAccepted && set.n() == 1 && !set.before().contains(attempt.peer())) {
      return Gain.NONE;
    }
    // Each owner first merges its own outdated tables, and then waits for the others to do so.
    if (isAccepted
        && isOwner
        && completed.peer().hasOutdatedTable()
        && replicas.of(attempt.range()).filter(own -> own.status().hasOutdatedTable()).isEmpty()) {
      return Gain.NONE;
    }
    if (completed.peer().caughtUp()) {
      return Gain.ALL_OF_CAUGHT_UP;
    }
    return completed.peer().isCatchingUp() ? Gain.ALL : Gain.ALL_OF_UNVERIFIED;
  }

  /**
   * Returns whether the replica still had the expected incarnation during the exchange, which means
   * that it was not replaced. A restarted replica reports incarnation 0 until it has been checked
   * for lost writes, so 0 matches too.
   */
  private static boolean isOf(Attempt attempt, long incarnation) {
    return incarnation == attempt.incarnation() || incarnation == 0;
  }

  /**
   * Returns whether both replicas and this node were in the same epoch. Otherwise, a quorum of an
   * older replica set may have acknowledged later writes that the exchange did not see.
   */
  private boolean isUnderOneEpoch(int range, ExchangeStep.Completed completed) {
    int epoch = owners.replicaSet(range).epoch();
    return completed.own().epoch() == epoch && completed.peer().epoch() == epoch;
  }

  private Behavior<Command> closeAll() {
    open.closeAll();
    return this;
  }
}
