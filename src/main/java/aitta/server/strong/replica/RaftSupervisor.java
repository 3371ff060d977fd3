package aitta.server.strong.replica;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.persistence.state.table.TableId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.OneForOneStrategy;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SupervisorStrategy;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.japi.pf.DeciderBuilder;
import org.apache.pekko.pattern.BackoffOpts;
import org.apache.pekko.pattern.BackoffSupervisor;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.FiniteDuration;

/**
 * The parent of a node's {@link RaftReplica}s. It starts each replica on first use, so that ranges
 * without strong objects cost nothing. Each replica runs under a Pekko {@code BackoffSupervisor},
 * which restarts the replica whenever it stops.
 *
 * <p>{@link RaftRouter} sends commands directly to a replica that is ready. While a replica is
 * recovering or stopped, this actor receives its commands instead. It buffers a bounded number of
 * them for a short time, and refuses the rest. No request therefore waits in Pekko's stash or is
 * lost in a restart.
 */
public final class RaftSupervisor extends AbstractBehavior<RaftSupervisor.Command> {
  public sealed interface Command {}

  /** Starts the replica of a range unless it has been started. */
  record Start(int range) implements Command {}

  /** Passes a command to the replica of a range, and starts the replica if necessary. */
  record Deliver(int range, RaftReplica.Command command) implements Command {}

  /** The ring or the set of reachable nodes has changed. */
  record ViewChanged(Set<NodeId> reachable, Ring ring, FeatureLevel level) implements Command {
    /**
     * Each move of a range changes the ring, and must not wake the replicas of all other ranges.
     */
    boolean concerns(int range, @Nullable ViewChanged before) {
      return before == null
          || !reachable.equals(before.reachable)
          || !level.equals(before.level)
          || !ring.hasSamePlacement(before.ring)
          || !ring.replicaSetOf(range).equals(before.ring.replicaSetOf(range));
    }
  }

  record ReplicaReady(int range, ActorRef<RaftReplica.Command> replica) implements Command {}

  private record ReplicaStopped(int range, ActorRef<RaftReplica.Command> replica)
      implements Command {}

  private record HoldExpired(int range) implements Command {}

  private static final Duration MIN_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);
  private static final FiniteDuration BACKOFF_RESET = FiniteDuration.create(2, TimeUnit.SECONDS);

  /**
   * How long requests are held for a recovering replica. A replica with no events to replay starts
   * well within this time.
   */
  private static final Duration HOLD = Duration.ofMillis(200);

  private static final int MAX_HELD = 256;

  private final RaftSetup setup;
  private final IntFunction<TableId> tables;
  private final Map<Integer, Optional<ActorRef<RaftReplica.Command>>> running;
  private final Consumer<Throwable> failures;
  private final TimerScheduler<Command> timers;
  private final Map<Integer, List<RaftReplica.Command>> ranges = new HashMap<>();
  private @Nullable ViewChanged view;

  private RaftSupervisor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      RaftSetup setup,
      IntFunction<TableId> tables,
      Map<Integer, Optional<ActorRef<RaftReplica.Command>>> running,
      Consumer<Throwable> failures) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.tables = tables;
    this.running = running;
    this.failures = failures;
    context.spawn(refusingDeadLetters(), "dead-letters");
    // Restart the replicas that were running before this supervisor was restarted.
    Set.copyOf(running.keySet()).forEach(this::start);
  }

  /**
   * Creates the supervisor.
   *
   * @param tables returns the current table of a range
   * @param running maps each started range to its replica actor, or to an empty value while the
   *     replica is not ready; only this actor changes the map
   * @param failures observes the exceptions that replicas throw, in addition to Pekko's logging
   */
  static Behavior<Command> create(
      RaftSetup setup,
      IntFunction<TableId> tables,
      Map<Integer, Optional<ActorRef<RaftReplica.Command>>> running,
      Consumer<Throwable> failures) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new RaftSupervisor(context, timers, setup, tables, running, failures)));
  }

  /** Refuses the requests that were in the mailbox of a replica when it stopped. */
  private static Behavior<DeadLetter> refusingDeadLetters() {
    return Behaviors.setup(context -> {
      context
          .getSystem()
          .eventStream()
          .tell(new EventStream.Subscribe<>(DeadLetter.class, context.getSelf()));
      return Behaviors.receiveMessage(letter -> {
        if (letter.message() instanceof RaftReplica.Command command) {
          RaftReplica.refuse(command);
        }
        return Behaviors.same();
      });
    });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Start.class, this::onStart)
        .onMessage(Deliver.class, this::onDeliver)
        .onMessage(ViewChanged.class, this::onViewChanged)
        .onMessage(ReplicaReady.class, this::onReplicaReady)
        .onMessage(ReplicaStopped.class, this::onReplicaStopped)
        .onMessage(HoldExpired.class, this::onHoldExpired)
        .build();
  }

  private Behavior<Command> onStart(Start start) {
    started(start.range());
    return this;
  }

  private void started(int range) {
    if (!ranges.containsKey(range)) {
      start(range);
    }
  }

  /** Returns the buffered commands of a range that has been started. */
  private List<RaftReplica.Command> heldFor(int range) {
    return Objects.requireNonNull(ranges.get(range));
  }

  private void start(int range) {
    ActorRef<Command> self = getContext().getSelf();
    Props replica =
        Props.create(
                RaftReplica.class, () -> new RaftReplica(range, tables.apply(range), setup, self))
            .withDispatcher("aitta.storage-dispatcher");
    OneForOneStrategy stopOnException =
        new OneForOneStrategy(
            DeciderBuilder.match(
                    Exception.class,
                    cause -> {
                      failures.accept(cause);
                      return SupervisorStrategy.stop();
                    })
                .build());
    Props backoff =
        BackoffSupervisor.props(
            BackoffOpts.onStop(replica, "raft-" + range, MIN_BACKOFF, MAX_BACKOFF, 0)
                .withAutoReset(BACKOFF_RESET)
                .withSupervisorStrategy(stopOnException));
    Adapter.actorOf(getContext(), backoff);
    ranges.put(range, new ArrayList<>());
    running.put(range, Optional.empty());
  }

  private Behavior<Command> onDeliver(Deliver deliver) {
    int range = deliver.range();
    RaftReplica.Command command = deliver.command();
    started(range);
    Optional<ActorRef<RaftReplica.Command>> replica = running.getOrDefault(range, Optional.empty());
    if (replica.isPresent()) {
      replica.get().tell(command);
    } else {
      hold(range, command);
    }
    return this;
  }

  /**
   * Buffers a command for a replica that is not ready. Client requests are held, and so are Raft
   * messages, because a dropped vote request would delay the election. Other commands are refused
   * or dropped; the replica reads the current owners and reachability when it starts.
   */
  private void hold(int range, RaftReplica.Command command) {
    boolean isRequest =
        command instanceof RaftReplica.Execute || command instanceof RaftReplica.AwaitApplied;
    if (!isRequest && !outlastsHold(command)) {
      RaftReplica.refuse(command);
      return;
    }
    List<RaftReplica.Command> held = heldFor(range);
    if (held.size() >= MAX_HELD) {
      refuseHeld(range);
    }
    held.add(command);
    HoldExpired expired = new HoldExpired(range);
    if (isRequest && !timers.isTimerActive(expired)) {
      timers.startSingleTimer(expired, HOLD);
    }
  }

  /** Refuses the held requests. Raft messages stay, because the first election needs them. */
  private Behavior<Command> onHoldExpired(HoldExpired expired) {
    List<RaftReplica.Command> held = heldFor(expired.range());
    held.forEach(RaftReplica::refuse);
    held.removeIf(command -> !outlastsHold(command));
    return this;
  }

  /** A forced removal starts the replicas of unused ranges just before their loss is accepted. */
  private static boolean outlastsHold(RaftReplica.Command command) {
    return command instanceof RaftReplica.RaftMessage
        || command == RaftReplica.AcceptLoss.INSTANCE
        || command == RaftReplica.ContactLeader.INSTANCE;
  }

  private void refuseHeld(int range) {
    List<RaftReplica.Command> held = heldFor(range);
    held.forEach(RaftReplica::refuse);
    held.clear();
  }

  private Behavior<Command> onReplicaReady(ReplicaReady ready) {
    ActorRef<RaftReplica.Command> replica = ready.replica();
    getContext().watchWith(replica, new ReplicaStopped(ready.range(), replica));
    // The set of reachable nodes may have changed since the replica read it at startup.
    replica.tell(new RaftReplica.ReachabilityChanged(setup.states().reachable()));
    List<RaftReplica.Command> held = heldFor(ready.range());
    held.forEach(replica::tell);
    held.clear();
    timers.cancel(new HoldExpired(ready.range()));
    running.put(ready.range(), Optional.of(replica));
    return this;
  }

  private Behavior<Command> onReplicaStopped(ReplicaStopped stopped) {
    running.replace(stopped.range(), Optional.of(stopped.replica()), Optional.empty());
    return this;
  }

  private Behavior<Command> onViewChanged(ViewChanged changed) {
    RaftReplica.Command notice = new RaftReplica.ReachabilityChanged(changed.reachable());
    running.forEach((range, replica) -> {
      if (changed.concerns(range, view)) {
        replica.ifPresent(ready -> ready.tell(notice));
      }
    });
    view = changed;
    return this;
  }
}
