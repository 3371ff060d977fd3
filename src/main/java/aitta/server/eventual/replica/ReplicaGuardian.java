package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.StoredSiblings;
import aitta.server.persistence.CommandQueue;
import aitta.server.persistence.Damage;
import aitta.server.persistence.RequestGuard;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The parent of a {@link RangeReplica}, and the actor to which the rest of the node sends that
 * range's messages. It handles the work that must not wait for the journal:
 *
 * <ul>
 *   <li>It serves reads of single keys from the replica's committed rows.
 *   <li>It queues the other commands while the replica persists, and then passes them on together
 *       with one flush. The replica's stash therefore stays empty and cannot overflow.
 *   <li>It refuses requests immediately if the replica is starting or the queue is full.
 *   <li>It replaces a damaged or outdated table by starting a new child with a new persistence id.
 * </ul>
 *
 * <p>Both actors may block on RocksDB, so they run on the storage dispatcher.
 */
public final class ReplicaGuardian extends AbstractBehavior<ReplicaGuardian.Command> {
  public sealed interface Command
      permits HandleReplicaRequest,
          StopAndDelete,
          Timer,
          RangeReplica.Command,
          RangeReplica.Report {}

  /**
   * A request from a coordinator or another owner, on this node or another.
   *
   * @param request a {@link PeerMessage.ReplicaRequest}, {@link
   *     RangeMessage.RangeMaintenanceRequest}, {@link OwnerMessage.Prepare} or {@link
   *     OwnerMessage.Accept}
   * @param deadlineNanos when the sender stops waiting, on this node's monotonic clock
   */
  public record HandleReplicaRequest(
      NodeId from,
      PeerMessage.PeerRequest request,
      long deadlineNanos,
      ActorRef<PeerResponse> replyTo)
      implements Command {}

  /** Stops the replica and deletes its tables. */
  public enum StopAndDelete implements Command {
    INSTANCE
  }

  private enum Timer implements Command {
    CHECK_QUEUE,
    SALVAGE
  }

  /** The lifecycle phase of the child {@link RangeReplica}. */
  private enum Phase {
    STARTING,
    IDLE,
    FLUSHING,
    /** The child actor is stopping and will be replaced by a new one. */
    REPLACING,
    /** The child actor is stopping permanently, and its tables will be deleted. */
    ENDING
  }

  /**
   * A flush that takes longer than this counts as stalled. The replica then refuses to create
   * versions, so that other owners coordinate the range's writes.
   */
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration SALVAGE_PAUSE = Duration.ofMillis(5);

  private final TimerScheduler<Command> timers;
  private final ReplicaSetup setup;
  private final ReplicaTables tables;
  private final int range;
  private final CommandQueue<RangeReplica.Command> queue;
  private final LargeRows largeRows = new LargeRows();
  private ActorRef<RangeReplica.Command> replica;
  private RowCache.OfReplica cache;
  private Phase phase;
  private long flushStartNanos;
  private boolean isSalvageDue;
  private RangeReplica.@Nullable Unusable unusable;

  /**
   * Creates the guardian of one range's replica.
   *
   * @param tables the range's tables, oldest first; the last one is in use
   * @param fresh whether the range has never had data; used only if the last table has no events
   *     yet
   */
  public static Behavior<Command> create(List<TableId> tables, boolean fresh, ReplicaSetup setup) {
    // Create this object outside the behavior, so that an actor restart cannot bring a replaced
    // table back into use.
    ReplicaTables kept = new ReplicaTables(tables, fresh, setup);
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new ReplicaGuardian(context, timers, kept, setup)));
  }

  private ReplicaGuardian(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ReplicaTables tables,
      ReplicaSetup setup) {
    super(context);
    context.setLoggerName(ReplicaGuardian.class);
    this.timers = timers;
    this.setup = setup;
    this.tables = tables;
    this.range = tables.inUse().range();
    this.queue = new CommandQueue<>(setup.disk().budget());
    startReplica();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(HandleReplicaRequest.class, this::onPeerRequest)
        .onMessage(RangeReplica.Command.class, this::submit)
        .onMessage(RangeReplica.Report.class, report -> isStopping(), stale -> Behaviors.same())
        .onMessage(RangeReplica.Ready.class, this::onReady)
        .onMessage(RangeReplica.Restarting.class, this::onRestarting)
        .onMessage(RangeReplica.Unusable.class, this::onUnusable)
        .onMessageEquals(Timer.CHECK_QUEUE, this::onCheckQueue)
        .onMessageEquals(Timer.SALVAGE, this::onSalvageDue)
        .onMessageEquals(StopAndDelete.INSTANCE, () -> stopReplica(Phase.ENDING))
        .onSignal(Terminated.class, this::onTerminated)
        .onSignal(PreRestart.class, signal -> onStop())
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Command> onPeerRequest(HandleReplicaRequest message) {
    PeerMessage.PeerRequest request = message.request();
    long deadline = message.deadlineNanos();
    ActorRef<PeerResponse> replyTo = message.replyTo();
    if (request instanceof PeerMessage.Store store) {
      return submit(new RangeReplica.Put(message.from(), store, deadline, replyTo));
    }
    if (request instanceof PeerMessage.ReplicaRequest read) {
      replyTo.tell(read(read, deadline));
      return Behaviors.same();
    }
    if (request instanceof OwnerMessage.OwnershipRequest vote) {
      return submit(new RangeReplica.Vote(vote, deadline, replyTo));
    }
    RangeMessage.RangeMaintenanceRequest ofRange = (RangeMessage.RangeMaintenanceRequest) request;
    return submit(new RangeReplica.RangeRequest(message.from(), ofRange, deadline, replyTo));
  }

  // Reads

  private PeerResponse read(PeerMessage.ReplicaRequest request, long deadlineNanos) {
    ReplicaStatistics.ReplicaSummary summary = published();
    if (summary == null || !isServing()) {
      return new PeerMessage.Refused(request.id(), Reason.STARTING, "range " + range);
    }
    if (deadlineNanos - setup.clock().nanos() < 0) {
      return new PeerMessage.Refused(request.id(), Reason.LATE, "range " + range);
    }
    PeerResponse refusal =
        ReplicaEpoch.refusal(
            setup.self(), summary.replicaSet(), summary.sealed(), request.id(), request.epoch());
    if (refusal != null) {
      return refusal;
    }
    boolean isCaughtUp = summary.recovery() == RecoveryState.CAUGHT_UP;
    try {
      return request instanceof PeerMessage.Fetch fetch
          ? fetch(fetch, isCaughtUp)
          : ((PeerMessage.FetchContext) request).toResponse(committed(request.key()), isCaughtUp);
    } catch (StorageException | MalformedException e) {
      getContext()
          .getLog()
          .error(
              "Range {}: cannot read table {}; check the disk for errors: {}",
              range,
              tables.inUse(),
              e.getMessage());
      if (Damage.isDamage(e)) {
        onUnusable(RangeReplica.Damaged.of(e));
      }
      return new PeerMessage.Refused(request.id(), LocalDisk.reasonOf(e), e.getMessage());
    } catch (RuntimeException | Error e) {
      return new PeerMessage.Refused(request.id(), Reason.INTERNAL_ERROR, RequestGuard.report(e));
    }
  }

  private PeerResponse fetch(PeerMessage.Fetch fetch, boolean isCaughtUp) {
    if (largeRows.isTooLargeFor(fetch)) {
      return new PeerMessage.Refused(
          fetch.id(),
          Reason.TOO_LARGE,
          "the siblings of " + fetch.key() + " exceed the request's size limit");
    }
    Siblings siblings = committed(fetch.key());
    largeRows.recordSize(fetch.key(), siblings);
    return fetch.toResponse(siblings, isCaughtUp);
  }

  private Siblings committed(Key key) {
    StoredSiblings stored = cache.get(key);
    if (stored == null) {
      stored = StoredSiblings.decode(setup.store().get(tables.inUse(), RowNames.of(key)));
      // During a flush, the child actor may cache a newer row. The row that was read here must not
      // overwrite it.
      if (phase == Phase.IDLE) {
        cache.put(key, stored);
      }
    }
    return stored.siblings();
  }

  private ReplicaStatistics.@Nullable ReplicaSummary published() {
    return setup
        .published()
        .statistics()
        .of(range)
        .filter(summary -> summary.table().equals(tables.inUse()))
        .orElse(null);
  }

  // Commands for the replica

  private Behavior<Command> submit(RangeReplica.Command command) {
    long bytes = 0;
    if (command instanceof RangeReplica.Refusable request) {
      bytes = request.addedBytes();
      Reason refusal = refusal(request, bytes);
      if (refusal != null) {
        request.refuse(refusal, "range " + range);
        return Behaviors.same();
      }
    } else if (queue.toList().contains(command)) {
      // Notifications are idempotent, so dropping duplicates is safe and keeps their number small.
      return Behaviors.same();
    }
    if (phase == Phase.IDLE) {
      replica.tell(command);
      flush();
    } else {
      queue.add(command, bytes);
      scheduleQueueCheck();
    }
    return Behaviors.same();
  }

  private @Nullable Reason refusal(RangeReplica.Refusable request, long bytes) {
    // No tombstone garbage collection may start while keys are being copied from a damaged table.
    // The remaining keys of that table would then be outdated and have to be dropped.
    if (!isServing() || request instanceof RangeReplica.FindDeadKeys && tables.salvage() != null) {
      return Reason.STARTING;
    }
    if (queue.isFull()) {
      return Reason.OVERLOADED;
    }
    if (shouldFailOver(request)) {
      return Reason.STALLED;
    }
    return bytes > 0 ? setup.disk().refusal(request.isDelete()) : null;
  }

  /**
   * Returns whether a request to create a version should go to another owner, because the local
   * flush has stalled.
   */
  private boolean shouldFailOver(RangeReplica.Command command) {
    if (!(command instanceof RangeReplica.AssignVersion) || nanosUntilStall() > 0) {
      return false;
    }
    ReplicaStatistics.ReplicaSummary summary = published();
    return summary != null && summary.replicaSet().owners().size() > 1;
  }

  private long nanosUntilStall() {
    long elapsed = phase == Phase.FLUSHING ? setup.clock().nanos() - flushStartNanos : 0;
    return STALL_TIMEOUT.toNanos() - elapsed;
  }

  private void scheduleQueueCheck() {
    if (phase == Phase.FLUSHING && !queue.isEmpty() && !timers.isTimerActive(Timer.CHECK_QUEUE)) {
      long nanos = nanosUntilStall();
      timers.startSingleTimer(
          Timer.CHECK_QUEUE, nanos > 0 ? Duration.ofNanos(nanos) : STALL_TIMEOUT);
    }
  }

  private Behavior<Command> onCheckQueue() {
    long now = setup.clock().nanos();
    refuseQueued(request -> request.isLate(now), Reason.LATE);
    refuseQueued(this::shouldFailOver, Reason.STALLED);
    scheduleQueueCheck();
    return Behaviors.same();
  }

  private void refuseQueued(Predicate<RangeReplica.Refusable> matches, Reason reason) {
    queue
        .removeIf(command -> command instanceof RangeReplica.Refusable one && matches.test(one))
        .forEach(command -> ((RangeReplica.Refusable) command).refuse(reason, "range " + range));
  }

  private void flush() {
    replica.tell(isSalvageDue ? nextSalvageStep() : RangeReplica.Flush.INSTANCE);
    phase = Phase.FLUSHING;
    flushStartNanos = setup.clock().nanos();
  }

  private Behavior<Command> onReady(RangeReplica.Ready ready) {
    if (unusable != null) {
      return stopReplica(Phase.REPLACING);
    }
    if (phase == Phase.STARTING) {
      tables.restartSalvage();
      isSalvageDue = tables.salvage() != null;
    }
    if (ready.isCaughtUp()) {
      tables.dropReplaced();
    }
    phase = Phase.IDLE;
    if (!queue.isEmpty() || isSalvageDue) {
      queue.removeAll().forEach(replica::tell);
      flush();
    }
    return Behaviors.same();
  }

  // Replica lifecycle

  private boolean isServing() {
    return (phase == Phase.IDLE || phase == Phase.FLUSHING) && unusable == null;
  }

  private boolean isStopping() {
    return phase == Phase.REPLACING || phase == Phase.ENDING;
  }

  private void startReplica() {
    TableId table = tables.inUse();
    cache = setup.published().cache().ofReplica(range);
    Behavior<RangeReplica.Command> behavior =
        RangeReplica.create(table, tables.origin(), cache, setup, getContext().getSelf().narrow());
    replica =
        getContext().spawn(behavior, table.persistenceId(), DispatcherSelector.sameAsParent());
    getContext().watch(replica);
    phase = Phase.STARTING;
  }

  private Behavior<Command> onRestarting(RangeReplica.Restarting report) {
    refuseQueued(request -> true, Reason.DISK);
    phase = Phase.STARTING;
    // After a replay timeout, the journal may still deliver events from that replay. Start a new
    // actor, so that those events cannot mix with the next replay.
    return unusable != null || report.hasReplayTimedOut()
        ? stopReplica(Phase.REPLACING)
        : Behaviors.same();
  }

  /**
   * Stops the replica in order to replace its table. If a flush is in progress, the replica first
   * finishes it and sends its responses.
   */
  private Behavior<Command> onUnusable(RangeReplica.Unusable report) {
    if (!(unusable instanceof RangeReplica.Outdated)) {
      unusable = report; // An outdated table must not be salvaged, even if it is also damaged.
    }
    return phase == Phase.FLUSHING ? Behaviors.same() : stopReplica(Phase.REPLACING);
  }

  private Behavior<Command> stopReplica(Phase next) {
    refuseQueued(request -> true, next == Phase.ENDING ? Reason.NOT_OWNER : Reason.STARTING);
    getContext().stop(replica);
    phase = next;
    return Behaviors.same();
  }

  private Behavior<Command> onTerminated(Terminated signal) {
    if (phase == Phase.ENDING) {
      tables.discardAll();
      return Behaviors.stopped();
    }
    if (phase != Phase.REPLACING) {
      Throwable bug = signal instanceof ChildFailed failed ? failed.getCause() : null;
      throw new IllegalStateException(
          "the replica of range " + range + " stopped unexpectedly", bug);
    }
    if (unusable instanceof RangeReplica.Outdated outdated) {
      tables.replaceOutdated(outdated.collections());
    } else if (unusable instanceof RangeReplica.Damaged damaged) {
      tables.replaceDamaged(damaged.why());
    }
    unusable = null;
    startReplica();
    return Behaviors.same();
  }

  private Behavior<Command> onStop() {
    refuseQueued(request -> true, Reason.STARTING);
    return Behaviors.same();
  }

  // Salvaging keys from a damaged table

  private Behavior<Command> onSalvageDue() {
    isSalvageDue = true;
    if (phase == Phase.IDLE) {
      flush();
    }
    return Behaviors.same();
  }

  /**
   * Returns the next flush command, with the next batch of keys read from the damaged table. The
   * previous batch is durable by now.
   */
  private RangeReplica.Command nextSalvageStep() {
    isSalvageDue = false;
    TableSalvage salvage = tables.salvage();
    if (salvage == null) {
      return RangeReplica.Flush.INSTANCE;
    }
    timers.startSingleTimer(Timer.SALVAGE, SALVAGE_PAUSE);
    if (salvage.isFinished()) {
      getContext()
          .getLog()
          .info(
              "Range {}: finished copying the readable keys of a damaged table: {}",
              range,
              salvage);
      tables.endSalvage();
    } else if (setup.disk().refusal() == null) {
      return new RangeReplica.SalvageAndFlush(salvage.next());
    }
    return RangeReplica.Flush.INSTANCE;
  }
}
