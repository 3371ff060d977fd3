package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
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
import aitta.server.persistence.EventSourcedTable;
import aitta.server.persistence.RequestGuard;
import aitta.server.persistence.state.table.Holes;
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
          CheckHoles,
          Gathered,
          Timer,
          RangeReplica.Command,
          RangeReplica.Report {}

  /**
   * A request from a coordinator or another owner, on this node or another.
   *
   * @param request a {@link EventualMessage.ReplicaRequest}, {@link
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

  /** Reports that a table of the range has {@link Holes}. */
  public enum CheckHoles implements Command {
    INSTANCE
  }

  /** See {@link aitta.server.eventual.antientropy.LocalReplicas#gathered}. */
  public record Gathered(long incarnation, @Nullable Key intact) implements Command {}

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
  // The replica set from all of whose owners the repair of a damaged table has the data, if any.
  private @Nullable ReplicaSet gatheredFrom;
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
    setup.published().statistics().setRepairing(range, tables.origin().salvaged());
    startReplica();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(HandleReplicaRequest.class, this::onPeerRequest)
        .onMessage(RangeReplica.ApplyVerdict.class, this::onVerdict)
        .onMessage(Gathered.class, this::onGathered)
        .onMessageEquals(CheckHoles.INSTANCE, this::onCheckHoles)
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
    if (request instanceof EventualMessage.Store store) {
      return submit(new RangeReplica.Put(message.from(), store, deadline, replyTo));
    }
    if (request instanceof EventualMessage.ReplicaRequest read) {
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

  private PeerResponse read(EventualMessage.ReplicaRequest request, long deadlineNanos) {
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
    boolean isCaughtUp =
        summary.recovery() == RecoveryState.CAUGHT_UP
            || tables.isRepairing()
                && summary.replicaSet().equals(gatheredFrom)
                && !tables.mayLack(request.key());
    try {
      if (tables.isRepairing() && !isCaughtUp && request instanceof EventualMessage.Fetch fetch) {
        return fetchDuringRepair(fetch);
      }
      return request instanceof EventualMessage.Fetch fetch
          ? fetch(fetch, isCaughtUp)
          : ((EventualMessage.FetchContext) request)
              .toResponse(committed(request.key()), isCaughtUp);
    } catch (StorageException | MalformedException e) {
      onReadFailure(e);
      return new PeerMessage.Refused(request.id(), LocalDisk.reasonOf(e), e.getMessage());
    } catch (RuntimeException | Error e) {
      return new PeerMessage.Refused(request.id(), Reason.INTERNAL_ERROR, RequestGuard.report(e));
    }
  }

  private void onReadFailure(RuntimeException e) {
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
  }

  private PeerResponse fetch(EventualMessage.Fetch fetch, boolean isCaughtUp) {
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

  /** Never reports a key as absent that a damaged table may have had. */
  private PeerResponse fetchDuringRepair(EventualMessage.Fetch fetch) {
    Siblings siblings = committed(fetch.key());
    boolean mayLack = tables.mayLack(fetch.key());
    try {
      siblings = tables.withUncopied(fetch.key(), siblings);
    } catch (StorageException | MalformedException e) {
      mayLack = true;
    }
    return mayLack && siblings.isEmpty()
        ? new PeerMessage.Refused(
            fetch.id(),
            Reason.DAMAGED,
            "disk corruption may have destroyed this copy of " + fetch.key())
        : fetch.toResponse(siblings, false);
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
    // While keys are being copied from a damaged table, an exchange would miss the remaining ones,
    // and a tombstone garbage collection would make them outdated.
    boolean needsAllKeys =
        request instanceof RangeReplica.FindDeadKeys
            || request instanceof RangeReplica.RangeRequest;
    if (!isServing() || needsAllKeys && tables.salvage() != null) {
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
      gatheredFrom = null;
      tables.restartSalvage();
      isSalvageDue = tables.salvage() != null;
    }
    if (ready.isCaughtUp()) {
      tables.dropReplaced();
    }
    setup.published().statistics().setRepairing(range, tables.isRepairing());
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
    if (unusable == null || report instanceof RangeReplica.Outdated) {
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
      setup.published().statistics().setRepairing(range, false);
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
      setup.published().statistics().setRepairing(range, true);
      tables.replaceDamaged(damaged);
    }
    unusable = null;
    startReplica();
    return Behaviors.same();
  }

  private Behavior<Command> onStop() {
    refuseQueued(request -> true, Reason.STARTING);
    return Behaviors.same();
  }

  // Repairing a damaged table

  private Behavior<Command> onCheckHoles() {
    if (isServing() && !setup.store().holes(tables.inUse()).isEmpty()) {
      return onUnusable(RangeReplica.Damaged.of(Holes.failure(tables.inUse())));
    }
    findMissing();
    return Behaviors.same();
  }

  /** The supervisor repeats a verdict until it has taken effect, so an early one is dropped. */
  private Behavior<Command> onVerdict(RangeReplica.ApplyVerdict command) {
    ReplicaStatistics.ReplicaSummary summary = published();
    if (!tables.isRepairing()
        || summary != null && summary.recovery() != RecoveryState.CATCHING_UP) {
      return submit(command);
    } else if (summary == null || tables.salvage() != null) {
      return Behaviors.same();
    }
    if (command.verdict() == RangeReplica.Verdict.LOSS_ACCEPTED && findMissing() != null) {
      getContext()
          .getLog()
          .warn("Range {}: giving up {}", range, setup.published().statistics().unreadable(range));
    }
    // A sole owner needs no exchange for this verdict, which then says nothing about the lost keys.
    return command.verdict() == RangeReplica.Verdict.CAUGHT_UP && summary.replicaSet().n() == 1
        ? onGathered(new Gathered(command.incarnation(), null))
        : submit(command);
  }

  /**
   * Ends a repair that too few caught-up owners could end. Each key that is known to have existed
   * must be back, or be intact on enough other owners. A replica that has lost unknown keys or its
   * votes needs as many caught-up owners as one that has lost its disk.
   */
  private Behavior<Command> onGathered(Gathered gathered) {
    ReplicaStatistics.ReplicaSummary summary = published();
    if (summary == null || summary.incarnation() != gathered.incarnation()) {
      return Behaviors.same();
    }
    if (gathered.intact() != null) {
      tables.settle(gathered.intact());
    }
    List<Holes.Span> missing = findMissing();
    if (missing == null) {
      return Behaviors.same();
    }
    if (missing.isEmpty()) {
      return submit(
          new RangeReplica.ApplyVerdict(RangeReplica.Verdict.CAUGHT_UP, gathered.incarnation()));
    }
    if (!summary.replicaSet().equals(gatheredFrom)) {
      gatheredFrom = summary.replicaSet();
      getContext()
          .getLog()
          .error(
              "Range {}: no other owner has supplied the keys that disk corruption has destroyed. If"
                  + " this lasts, restore a backup or run 'aitta repair --accept-loss'",
              range);
    }
    return Behaviors.same();
  }

  /** Finds and publishes the rows that the repair lacks. Returns null if they are not known now. */
  private @Nullable List<Holes.Span> findMissing() {
    if (!isServing() || !tables.isRepairing() || tables.salvage() != null) {
      return null;
    }
    try {
      List<Holes.Span> missing = tables.findMissing();
      setup.published().statistics().setMissing(tables.inUse(), missing);
      return missing;
    } catch (StorageException | MalformedException e) {
      onReadFailure(e);
      return null;
    }
  }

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
    try {
      if (setup.disk().refusal() == null) {
        return new RangeReplica.SalvageAndFlush(salvage.next());
      }
    } catch (StorageException e) {
      getContext()
          .getLog()
          .warn("Range {}: cannot copy the keys of a damaged table yet: {}", range, e.getMessage());
      timers.startSingleTimer(Timer.SALVAGE, EventSourcedTable.RETRY_DELAY);
    }
    return RangeReplica.Flush.INSTANCE;
  }
}
