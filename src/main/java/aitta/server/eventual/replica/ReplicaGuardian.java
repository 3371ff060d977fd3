package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Digest;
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
import java.util.ArrayList;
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
 *   <li>It stops the replica to {@linkplain TableRepair repair} a damaged table, or to replace an
 *       outdated one with a table that has a new persistence id.
 * </ul>
 *
 * <p>Both actors may block on RocksDB, so they run on the storage dispatcher.
 */
public final class ReplicaGuardian extends AbstractBehavior<ReplicaGuardian.Command> {
  public sealed interface Command
      permits HandleReplicaRequest,
          StopAndDelete,
          CheckHoles,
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

  /**
   * Describes how a new, empty table was created.
   *
   * @param fresh whether the table was created at ring bootstrap, when the range had no data
   * @param collections the last round of tombstone garbage collection to treat as applied
   * @param outdated the earlier tables of the range; see {@link OutdatedTables}
   */
  record Origin(boolean fresh, long collections, List<TableId> outdated) {}

  private enum Timer implements Command {
    CHECK_QUEUE,
    REPAIR
  }

  /** The lifecycle phase of the child {@link RangeReplica}. */
  private sealed interface Phase {}

  /** There is no child actor, because the table is being checked or repaired. */
  private record Repairing(@Nullable TableRepair repair) implements Phase {}

  private record Running(
      ActorRef<RangeReplica.Command> replica,
      RowCache.OfReplica cache,
      Activity activity,
      long sinceNanos)
      implements Phase {}

  private enum Activity {
    STARTING,
    IDLE,
    FLUSHING
  }

  private enum Stopping implements Phase {
    TO_REPLACE,
    TO_DELETE
  }

  /**
   * A flush that takes longer than this counts as stalled. The replica then refuses to create
   * versions, so that other owners coordinate the range's writes.
   */
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(1);

  private final TimerScheduler<Command> timers;
  private final ReplicaSetup setup;
  // Oldest first. All but the last one are outdated.
  private final List<TableId> tables;
  private final int range;
  private final CommandQueue<RangeReplica.Command> queue;
  private Phase phase = new Repairing(null);
  private boolean isFresh;
  private long skippedCollections;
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
    List<TableId> kept = new ArrayList<>(tables);
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new ReplicaGuardian(context, timers, kept, fresh, setup)));
  }

  private ReplicaGuardian(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      List<TableId> tables,
      boolean fresh,
      ReplicaSetup setup) {
    super(context);
    context.setLoggerName(ReplicaGuardian.class);
    this.timers = timers;
    this.setup = setup;
    this.tables = tables;
    this.range = inUse().range();
    this.queue = new CommandQueue<>(setup.disk().budget());
    this.isFresh = fresh && tables.size() == 1;
    repairAndStart();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(HandleReplicaRequest.class, this::onPeerRequest)
        .onMessage(RecoveryProtocol.ApplyVerdict.class, this::onVerdict)
        .onMessage(RecoveryProtocol.Gathered.class, this::onGathered)
        .onMessageEquals(CheckHoles.INSTANCE, this::onCheckHoles)
        .onMessage(RangeReplica.Command.class, this::submit)
        .onMessage(RangeReplica.Report.class, this::onReport)
        .onMessageEquals(Timer.CHECK_QUEUE, this::onCheckQueue)
        .onMessageEquals(Timer.REPAIR, () -> phase instanceof Repairing ? repairAndStart() : this)
        .onMessageEquals(
            StopAndDelete.INSTANCE,
            () -> phase instanceof Repairing ? deleteTables() : stopReplica(Stopping.TO_DELETE))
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
      return submit(new OwnershipProtocol.Vote(vote, deadline, replyTo));
    }
    if (request instanceof RangeMessage.RangeMaintenanceRequest ofRange) {
      return submit(new RangeReplica.RangeRequest(message.from(), ofRange, deadline, replyTo));
    }
    throw Invariant.unexpectedType(PeerMessage.PeerRequest.class, request);
  }

  // Reads

  private PeerResponse read(EventualMessage.ReplicaRequest request, long deadlineNanos) {
    ReplicaStatistics.ReplicaSummary summary = published();
    if (summary == null || !(phase instanceof Running running) || !isServing()) {
      return request.refusal(Reason.STARTING, "range " + range);
    }
    if (deadlineNanos - setup.clock().nanos() < 0) {
      return request.refusal(Reason.LATE, "range " + range);
    }
    PeerResponse refusal =
        ReplicaEpoch.refusal(
            setup.self(), summary.replicaSet(), summary.sealed(), request.id(), request.epoch());
    if (refusal != null) {
      return refusal;
    }
    List<Holes.Span> lost = summary.status().lost();
    try {
      boolean mayLack =
          summary.status().hasOutdatedTable()
              || !lost.isEmpty() && new Holes(lost).contains(RowNames.of(request.key()));
      if (mayLack
          && request instanceof EventualMessage.Fetch
          && committed(request.key(), running).isEmpty()) {
        return request.refusal(
            Reason.DAMAGED, "this replica is being repaired, and may lack " + request.key());
      }
      boolean isCaughtUp =
          summary.isCaughtUp()
              || !lost.isEmpty() && !mayLack && summary.replicaSet().equals(gatheredFrom);
      if (request instanceof EventualMessage.Fetch fetch) {
        return fetch(fetch, isCaughtUp, running);
      }
      if (request instanceof EventualMessage.FetchContext fetch) {
        return fetch.toResponse(committed(request.key(), running), isCaughtUp);
      }
      throw Invariant.unexpectedType(EventualMessage.ReplicaRequest.class, request);
    } catch (StorageException | MalformedException e) {
      onReadFailure(e);
      return request.refusal(LocalDisk.reasonOf(e), String.valueOf(e.getMessage()));
    } catch (RuntimeException | Error e) {
      return request.refusal(Reason.INTERNAL_ERROR, RequestGuard.report(e));
    }
  }

  private void onReadFailure(RuntimeException e) {
    getContext()
        .getLog()
        .error(
            "Range {}: cannot read table {}; check the disk for errors: {}",
            range,
            inUse(),
            e.getMessage());
    if (Damage.isDamage(e)) {
      onDamaged(new RangeReplica.Damaged(e, 0));
    }
  }

  private PeerResponse fetch(EventualMessage.Fetch fetch, boolean isCaughtUp, Running running) {
    Digest digest = running.cache().digestIfLargerThan(fetch.key(), fetch.maxBytes());
    return digest == null
        ? fetch.toResponse(committed(fetch.key(), running), isCaughtUp)
        : new EventualMessage.DigestReply(fetch.id(), digest, isCaughtUp);
  }

  private Siblings committed(Key key, Running running) {
    StoredSiblings stored = running.cache().get(key);
    if (stored == null) {
      stored = StoredSiblings.decode(setup.store().get(inUse(), RowNames.of(key)));
      // During a flush, the child actor may cache a newer row. The row that was read here must not
      // overwrite it.
      if (is(Activity.IDLE)) {
        running.cache().put(key, stored);
      }
    }
    return stored.siblings();
  }

  private ReplicaStatistics.@Nullable ReplicaSummary published() {
    return setup
        .published()
        .statistics()
        .of(range)
        .filter(summary -> summary.table().equals(inUse()))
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
    if (phase instanceof Running running && is(Activity.IDLE)) {
      running.replica().tell(command);
      flush(running);
    } else {
      queue.add(command, bytes);
      scheduleQueueCheck();
    }
    return Behaviors.same();
  }

  private @Nullable Reason refusal(RangeReplica.Refusable request, long bytes) {
    if (!isServing()) {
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
    long elapsed =
        phase instanceof Running running && is(Activity.FLUSHING)
            ? setup.clock().nanos() - running.sinceNanos()
            : 0;
    return STALL_TIMEOUT.toNanos() - elapsed;
  }

  private void scheduleQueueCheck() {
    if (is(Activity.FLUSHING) && !queue.isEmpty() && !timers.isTimerActive(Timer.CHECK_QUEUE)) {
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

  private void flush(Running running) {
    running.replica().tell(RangeReplica.Flush.INSTANCE);
    begin(Activity.FLUSHING, running);
  }

  private Behavior<Command> onReport(RangeReplica.Report report) {
    if (!(phase instanceof Running running)) {
      return Behaviors.same();
    }
    return switch (report) {
      case RangeReplica.Ready ready -> onReady(ready, running);
      case RangeReplica.Restarting restarting -> onRestarting(restarting, running);
      case RangeReplica.Damaged damaged -> onDamaged(damaged);
      case RangeReplica.Outdated outdated -> onUnusable(outdated);
    };
  }

  private Behavior<Command> onReady(RangeReplica.Ready ready, Running running) {
    if (unusable != null) {
      return stopReplica(Stopping.TO_REPLACE);
    }
    if (is(Activity.STARTING)) {
      gatheredFrom = null;
    }
    while (!ready.needsOutdatedTables() && tables.size() > 1) {
      setup.disk().discard().accept(tables.remove(0));
    }
    begin(Activity.IDLE, running);
    if (!queue.isEmpty()) {
      queue.removeAll().forEach(running.replica()::tell);
      flush(running);
    }
    return Behaviors.same();
  }

  // Replica lifecycle

  private boolean isServing() {
    return (is(Activity.IDLE) || is(Activity.FLUSHING)) && unusable == null;
  }

  private boolean is(Activity activity) {
    return phase instanceof Running running && running.activity() == activity;
  }

  private void begin(Activity activity, Running running) {
    phase = new Running(running.replica(), running.cache(), activity, setup.clock().nanos());
  }

  private TableId inUse() {
    return tables.get(tables.size() - 1);
  }

  private void startReplica() {
    TableId table = inUse();
    Origin origin =
        new Origin(isFresh, skippedCollections, List.copyOf(tables.subList(0, tables.size() - 1)));
    RowCache.OfReplica cache = setup.published().cache().ofReplica(range);
    Behavior<RangeReplica.Command> behavior =
        RangeReplica.create(table, origin, cache, setup, getContext().getSelf().narrow());
    ActorRef<RangeReplica.Command> replica =
        getContext().spawn(behavior, table.persistenceId(), DispatcherSelector.sameAsParent());
    getContext().watch(replica);
    phase = new Running(replica, cache, Activity.STARTING, setup.clock().nanos());
  }

  private Behavior<Command> onRestarting(RangeReplica.Restarting report, Running running) {
    refuseQueued(request -> true, Reason.DISK);
    begin(Activity.STARTING, running);
    // After a replay timeout, the journal may still deliver events from that replay. Start a new
    // actor, so that those events cannot mix with the next replay.
    return unusable != null || report.hasReplayTimedOut()
        ? stopReplica(Stopping.TO_REPLACE)
        : Behaviors.same();
  }

  /**
   * Stops the replica in order to repair or replace its table. If a flush is in progress, the
   * replica first finishes it and sends its responses.
   */
  private Behavior<Command> onUnusable(RangeReplica.Unusable report) {
    if (unusable == null || report instanceof RangeReplica.Outdated) {
      unusable = report; // An outdated table is replaced even if it is also damaged.
    }
    return is(Activity.FLUSHING) ? Behaviors.same() : stopReplica(Stopping.TO_REPLACE);
  }

  private Behavior<Command> stopReplica(Stopping next) {
    refuseQueued(request -> true, next == Stopping.TO_DELETE ? Reason.NOT_OWNER : Reason.STARTING);
    if (phase instanceof Running running) {
      getContext().stop(running.replica());
    }
    phase = next;
    return Behaviors.same();
  }

  private Behavior<Command> onTerminated(Terminated signal) {
    if (phase == Stopping.TO_DELETE) {
      return deleteTables();
    }
    if (phase != Stopping.TO_REPLACE) {
      Throwable bug = signal instanceof ChildFailed failed ? failed.getCause() : null;
      throw new IllegalStateException(
          "the replica of range " + range + " stopped unexpectedly", bug);
    }
    if (unusable instanceof RangeReplica.Outdated outdated) {
      getContext()
          .getLog()
          .error(
              "Range {}: the local replica (table {}) is set aside and rebuilt from the other owners."
                  + " Cause: the replica could resurrect deleted keys, because it missed a tombstone collection",
              range,
              inUse());
      tables.add(inUse().next());
      isFresh = false;
      skippedCollections = outdated.collections();
      unusable = null;
    }
    return repairAndStart();
  }

  private Behavior<Command> deleteTables() {
    setup.published().statistics().setRepairing(range, false);
    tables.forEach(setup.disk().discard());
    return Behaviors.stopped();
  }

  private Behavior<Command> onStop() {
    refuseQueued(request -> true, Reason.STARTING);
    return Behaviors.same();
  }

  // Repairing a damaged table

  /** The repair of a corrupt file must wait until the store has turned it into holes. */
  private Behavior<Command> onDamaged(RangeReplica.Damaged report) {
    if (is(Activity.STARTING)) {
      setup.published().statistics().setRepairing(range, true);
    }
    return report.lastMissingEvent() == 0 && Damage.isDamageOfDisk(report.cause())
        ? onCheckHoles()
        : onUnusable(report);
  }

  private Behavior<Command> onCheckHoles() {
    return !(phase instanceof Running) || setup.store().holes(inUse()).isEmpty()
        ? Behaviors.same()
        : onUnusable(new RangeReplica.Damaged(Holes.failure(inUse()), 0));
  }

  /** Runs the next step of a repair, or starts the replica if its table needs none. */
  private Behavior<Command> repairAndStart() {
    TableRepair repair = phase instanceof Repairing repairing ? repairing.repair() : null;
    phase = new Repairing(null);
    try {
      if (repair == null && unusable == null && !TableRepair.isNeeded(tables, setup)) {
        startReplica();
        return Behaviors.same();
      }
      if (repair == null) {
        RangeReplica.Damaged damage =
            unusable instanceof RangeReplica.Damaged reported
                ? reported
                : new RangeReplica.Damaged(Holes.failure(inUse()), 0);
        repair = new TableRepair(tables, damage.lastMissingEvent(), setup);
        getContext()
            .getLog()
            .error(
                "Range {}: the local replica is damaged, and fetches its lost keys from the other owners."
                    + " If 'aitta scrub --status' keeps listing the range, restore a backup or run"
                    + " 'aitta repair --accept-loss'. Cause: {}",
                range,
                damage.cause().getMessage());
        setup.published().statistics().setRepairing(range, true);
      }
      if (repair.step()) {
        unusable = null;
      } else {
        phase = new Repairing(repair);
      }
      getContext().getSelf().tell(Timer.REPAIR);
    } catch (StorageException e) {
      getContext().getLog().warn("Range {}: cannot use its table yet: {}", range, e.getMessage());
      setup.published().statistics().setRepairing(range, true);
      timers.startSingleTimer(Timer.REPAIR, EventSourcedTable.RETRY_DELAY);
    }
    return Behaviors.same();
  }

  /** A sole owner catches up without any exchange, which says nothing about its lost keys. */
  private Behavior<Command> onVerdict(RecoveryProtocol.ApplyVerdict command) {
    ReplicaStatistics.ReplicaSummary summary = published();
    return command.verdict() == RecoveryProtocol.Verdict.CAUGHT_UP
            && summary != null
            && summary.replicaSet().n() == 1
            && !summary.status().lost().isEmpty()
        ? onGathered(new RecoveryProtocol.Gathered(command.incarnation(), Holes.ALL))
        : submit(command);
  }

  private Behavior<Command> onGathered(RecoveryProtocol.Gathered command) {
    ReplicaStatistics.ReplicaSummary summary = published();
    if (summary == null
        || summary.recovery() == RecoveryState.UNVERIFIED
        || summary.incarnation() != command.incarnation()
        || !setup.published().statistics().repairing().contains(range)) {
      return Behaviors.same();
    }
    gatheredFrom = summary.replicaSet();
    return submit(command);
  }
}
