package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Digest;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.eventual.replica.LocalDisk;
import aitta.server.eventual.replica.VersionAssignment;
import aitta.server.eventual.replica.VersionRequester;
import aitta.server.persistence.Damage;
import aitta.server.persistence.EventSourcedTable;
import aitta.server.persistence.journal.OfflineJournal;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.RecoveryTimedOut;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandlerBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The event-sourced actor that stores the hints that a node holds for unreachable owners. Dynamo,
 * SOSP 2007, section 4.6.
 *
 * <p>The actor works like {@link aitta.server.eventual.replica.RangeReplica}. Commands add to the
 * {@link PendingHints}, {@link Flush} persists them together, and the event handler derives one row
 * for each target and key. All commands come from the parent, {@link HintedHandoff}, which reads
 * and delivers the hints. After a {@code Flush}, the parent sends nothing until it receives {@link
 * Ready}.
 */
public final class HintStore
    extends EventSourcedBehavior<HintStore.Command, HintStore.Event, HintStore.State> {

  /** The id of a node's hint table, unless release 1.1.0 has replaced it after damage. */
  public static final TableId TABLE = TableId.hints(0);

  // Commands

  public sealed interface Command extends HintedHandoff.Command {}

  /** A command that adds hints for a key, and whose sender waits for a response. */
  sealed interface Write extends Command {
    Key key();

    /** Returns the approximate size of the command in memory. */
    long bytes();

    /** Returns whether the sender has stopped waiting, by this node's monotonic clock. */
    boolean isLate(long nowNanos);

    void refuse(Reason reason, String detail);
  }

  /**
   * Merges siblings into the hints for some owners. Responds with {@link
   * EventualMessage.HintStored}.
   */
  record Put(EventualMessage.StoreHint request, long deadlineNanos, ActorRef<PeerResponse> replyTo)
      implements Write {
    @Override
    public Key key() {
      return request.key();
    }

    @Override
    public long bytes() {
      return SiblingsFormat.sizeBound(request.siblings());
    }

    @Override
    public boolean isLate(long nowNanos) {
      return deadlineNanos - nowNanos < 0;
    }

    @Override
    public void refuse(Reason reason, String detail) {
      replyTo.tell(new PeerMessage.Refused(request.id(), reason, detail));
    }
  }

  /**
   * Creates the next version of a key while no owner is reachable, and stores a hint for each of
   * the given owners. Responds with {@link VersionRequester.Assigned} at once, and with {@link
   * VersionRequester.Stored} when the hints are durable.
   *
   * @param replaced the causal context of further versions to supersede, which this node's hints
   *     may not contain
   */
  public record AssignVersion(
      List<NodeId> owners, Request.Write write, ClientContext replaced, VersionRequester requester)
      implements Write {
    public AssignVersion {
      owners = List.copyOf(owners);
    }

    @Override
    public Key key() {
      return write.key();
    }

    @Override
    public long bytes() {
      return VersionAssignment.sizeOf(write);
    }

    @Override
    public boolean isLate(long nowNanos) {
      return requester.isLate(nowNanos);
    }

    @Override
    public void refuse(Reason reason, String detail) {
      requester.refuse(reason, detail);
    }
  }

  /**
   * Deletes a hint, unless it contains versions that {@code acknowledged} does not cover.
   *
   * @param isExpired whether the hint is deleted because of its age, rather than after a delivery
   */
  record Delete(HintId id, Digest acknowledged, boolean isExpired) implements Command {}

  /** Persists the pending changes, sends their responses, and reports {@link Ready}. */
  enum Flush implements Command {
    INSTANCE
  }

  // Reports to the parent

  sealed interface Report extends HintedHandoff.Command {}

  /**
   * Reports that the store has replayed its journal or completed a flush, and is ready for more
   * commands.
   */
  enum Ready implements Report {
    INSTANCE
  }

  /** The journal or the table has failed, and Pekko will restart the store. */
  record Restarting(boolean hasReplayTimedOut) implements Report {}

  /** The replay has failed at a malformed mark, or at a gap that ends with the given event. */
  record Damaged(String why, long lastMissingEvent) implements Report {}

  // Events

  public sealed interface Event {}

  /** Hints were created or gained versions. The event contains each changed hint in full. */
  public record HintsStored(List<StoredHint> hints) implements Event {}

  /** Hints were delivered, or dropped because they were too old. */
  public record HintsDeleted(List<HintId> ids) implements Event {}

  public record StoredHint(HintId id, Hint hint) {}

  // State

  /**
   * The part of the state that is kept in memory. The hints themselves are in the table.
   *
   * @param bytes the approximate size of all hints
   */
  public record State(long bytes) {
    static final State EMPTY = new State(0);

    State grownBy(long growth) {
      return new State(Math.max(0, bytes + growth));
    }
  }

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final ActorRef<Report> parent;
  private final HintSetup setup;
  private final EventSourcedTable<State> rows;
  private final HintRows lookup;
  private PendingHints pending; // Recreated after each recovery.

  static Behavior<Command> create(TableId table, HintSetup setup, ActorRef<Report> parent) {
    return EventSourcedTable.supervise(
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> new HintStore(context, timers, table, setup, parent))));
  }

  private HintStore(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      TableId table,
      HintSetup setup,
      ActorRef<Report> parent) {
    super(PersistenceId.ofUniqueId(table.persistenceId()), EventSourcedTable.RESTART);
    context.setLoggerName(HintStore.class);
    this.context = context;
    this.timers = timers;
    this.parent = parent;
    this.setup = setup;
    this.rows =
        new EventSourcedTable<>(table, setup.disk().store(), HintStoreSerializer::encodeState);
    this.lookup = new HintRows(setup.disk().store(), table);
    this.pending = new PendingHints(Map.of(), setup.disk().budget());
  }

  @Override
  public State emptyState() {
    return State.EMPTY;
  }

  @Override
  public String snapshotPluginId() {
    return EventSourcedTable.SNAPSHOT_PLUGIN;
  }

  @Override
  public SnapshotAdapter<State> snapshotAdapter() {
    return rows.snapshotAdapter(HintStoreSerializer::decodeState, State.EMPTY);
  }

  @Override
  public CommandHandler<Command, Event, State> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Flush.class, (state, flush) -> flush(state))
        .onCommand(Put.class, (state, put) -> ifAdmitted(state, put, () -> onPut(put)))
        .onCommand(
            AssignVersion.class,
            (state, assign) -> ifAdmitted(state, assign, () -> onAssignVersion(assign)))
        .onCommand(Delete.class, this::onDelete)
        .build();
  }

  @Override
  public EventHandler<State, Event> eventHandler() {
    return rows.wrap(eventHandler(rows), () -> lastSequenceNumber(context), event -> {});
  }

  private static EventHandler<State, Event> eventHandler(EventSourcedTable<State> rows) {
    HintRows committed = new HintRows(rows.store(), rows.id());
    return EventHandlerBuilder.<State, Event>builder()
        .forAnyState()
        .onEvent(
            HintsStored.class,
            (state, event) -> {
              long growth = 0;
              for (StoredHint stored : event.hints()) {
                growth += stored.hint().sizeBound() - committed.sizeOf(stored.id());
                rows.stage(RowChange.put(stored.id().row(), stored.hint().encode()));
              }
              return state.grownBy(growth);
            })
        .onEvent(
            HintsDeleted.class,
            (state, event) -> {
              long growth = 0;
              for (HintId id : event.ids()) {
                growth -= committed.sizeOf(id);
                rows.stage(RowChange.delete(id.row()));
              }
              return state.grownBy(growth);
            })
        .build();
  }

  @Override
  public SignalHandler<State> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), state -> onRecoveryCompleted())
        .onSignal(RecoveryFailed.class, (state, signal) -> onRecoveryFailed(signal.getFailure()))
        .onSignal(PreRestart.instance(), state -> onFailure(rows.failure()))
        .onSignal(PostStop.instance(), state -> pending.fail())
        .build();
  }

  // Startup and failure handling

  private void onRecoveryCompleted() {
    rows.finishReplay(lastSequenceNumber(context));
    // Report the completed replay first, so that node startup does not wait for the slow count of
    // hints below.
    setup.statistics().replayed(true);
    HintRows all = new HintRows(setup.disk().store(), rows.id());
    pending = new PendingHints(all.count(), setup.disk().budget());
    if (setup.outdated().isCopied()) {
      dropOutdated(all);
    }
    setup.statistics().damaged(all.unreadableCount());
    context.getSelf().tell(Flush.INSTANCE);
  }

  /**
   * Drops those hints in a copied data directory that are old enough to resurrect a deleted key;
   * see {@link HintSetup.Outdated}.
   */
  private void dropOutdated(HintRows all) {
    long before = pending.hintCount();
    all.forEach((id, hint) -> {
      if (setup.outdated().includes(hint, setup.clock())) {
        pending.delete(id, hint, hint.siblings().digest());
      }
    });
    if (pending.hintCount() < before) {
      context
          .getLog()
          .warn(
              "Dropped {} old hints: this data directory is a copy, and delivering them could restore keys that were deleted after the copy was made",
              before - pending.hintCount());
    }
  }

  private void onRecoveryFailed(Throwable cause) {
    if (!needsRepair(cause)) {
      // The node serves requests without hints until a replay succeeds.
      setup.statistics().replayed(false);
    }
    onFailure(cause);
  }

  /** Damage that does not prevent a replay leaves the table in use, with holes. */
  private boolean needsRepair(@Nullable Throwable cause) {
    return rows.isReplaying() && Damage.isDamage(cause);
  }

  private void onFailure(@Nullable Throwable cause) {
    pending.fail();
    if (cause != null && needsRepair(cause)) {
      parent.tell(new Damaged(String.valueOf(cause.getMessage()), rows.lastMissingEvent(cause)));
    }
    rows.reset();
    parent.tell(new Restarting(cause instanceof RecoveryTimedOut));
  }

  // Handling commands

  /**
   * Runs a write's handler. Refuses the write instead if its deadline has passed, there is no space
   * for it, the node is about to stop, or the table cannot be read.
   */
  private Effect<Event, State> ifAdmitted(State state, Write write, Runnable handler) {
    long held = state.bytes() + pending.growth();
    // A decommissioned node may stop at any moment, because it has already checked that it holds no
    // hints. It must not accept new hints.
    Reason refusal = setup.targets().mayStop() ? Reason.LEAVING : setup.disk().refusal();
    boolean isBusy = refusal == Reason.OVERLOADED;
    if (refusal == null && held >= setup.limits().maxBytes()) {
      refusal = Reason.OVERLOADED;
    }
    if (write instanceof Put && write.isLate(setup.clock().nanos())) {
      write.refuse(Reason.LATE, "hints");
    } else if (isBusy) {
      refuseAsBusy(write);
    } else if (refusal != null) {
      refuseAndCount(write, refusal, held, setup.statistics(), context.getLog());
    } else {
      try {
        handler.run();
      } catch (StorageException | MalformedException e) {
        logDiskError("Cannot read the hints for key " + write.key(), e);
        write.refuse(LocalDisk.reasonOf(e), String.valueOf(e.getMessage()));
      }
    }
    return Effect().none();
  }

  /** Refuses a write while the disk is behind. That needs no operator, so it is not counted. */
  static void refuseAsBusy(Write write) {
    write.refuse(Reason.OVERLOADED, "hints");
  }

  /**
   * Refuses a write and counts the refusal. To limit log volume, only the 1st, 2nd, 4th, 8th and so
   * on are logged.
   */
  static void refuseAndCount(
      Write write, Reason reason, long heldBytes, HintStatistics statistics, Logger log) {
    statistics.refused().increment();
    long count = statistics.refused().sum();
    if (Long.bitCount(count) == 1) {
      log.warn(
          "Refused {} hints so far (latest reason: {}; {} bytes of hints stored). Check free disk space and bring unreachable nodes back.",
          count,
          reason,
          heldBytes);
    }
    write.refuse(
        reason,
        reason == Reason.OVERLOADED
            ? "this node cannot accept more hints right now; it already stores "
                + heldBytes
                + " bytes of hints"
            : "hints");
  }

  private void onPut(Put put) {
    EventualMessage.StoreHint request = put.request();
    setup.clock().observe(request.siblings().highestTimestamp());
    EventualMessage.HintStored response =
        new EventualMessage.HintStored(request.id(), request.targets());
    store(request.key(), request.siblings(), response, put.replyTo()::tell);
  }

  private void onAssignVersion(AssignVersion command) {
    Key key = command.key();
    // Read the clocks and the hints before checking the deadline, so that this write cannot
    // replace anything that is written after the deadline.
    long above = Math.max(command.replaced().timestamp(), setup.clock().hybrid());
    long now = setup.clock().millis();
    Siblings current = HintRows.joined(key, command.owners(), this::newest);
    if (command.isLate(setup.clock().nanos())) {
      command.refuse(Reason.LATE, "hints");
      return;
    }
    long writer = pending.writerOf(key, current, Dot.drawWriter(setup.random()));
    NextVersion outcome =
        VersionAssignment.onFallback(
            writer,
            current,
            command.write(),
            command.replaced(),
            above,
            now,
            setup.limits().ofKey());
    command.requester().assigned(outcome);
    if (outcome instanceof AssignedVersion version) {
      pending.assigned(key, version.dot());
      setup.clock().observe(version.timestamp());
      EventualMessage.HintStored response =
          new EventualMessage.HintStored(0, Set.copyOf(command.owners()));
      store(key, version.siblings(), response, command.requester()::stored);
    }
  }

  private void store(
      Key key,
      Siblings siblings,
      EventualMessage.HintStored response,
      Consumer<PeerResponse> send) {
    setup.statistics().stored().increment();
    long now = setup.clock().millis();
    for (NodeId target : response.targets()) {
      HintId id = new HintId(target, key);
      Hint current = newest(id);
      if (current != null && !setup.limits().ofKey().canJoin(current.siblings(), siblings)) {
        send.accept(
            new PeerMessage.Refused(
                response.id(),
                Reason.TOO_LARGE,
                "the hint for " + key + " would exceed the size limit for siblings"));
        return;
      }
      pending.store(id, current, siblings, now);
    }
    pending.respondWhenDurable(response, send);
  }

  private Effect<Event, State> onDelete(Delete command) {
    try {
      boolean isDeleted =
          pending.delete(command.id(), newest(command.id()), command.acknowledged());
      if (isDeleted && command.isExpired()) {
        setup.statistics().expired().increment();
      }
    } catch (StorageException | MalformedException e) {
      logDiskError("Cannot delete hint " + command.id(), e);
    }
    return Effect().none();
  }

  /** Returns the newest hint, pending or committed, or null if there is none. */
  private @Nullable Hint newest(HintId id) {
    Hint hint = pending.get(id);
    return hint != null ? hint : lookup.stored(id);
  }

  private void logDiskError(String what, RuntimeException e) {
    context.getLog().error("{}; check the disk for errors: {}", what, e.getMessage());
  }

  // Group commit

  private Effect<Event, State> flush(State state) {
    // The published counts include hints that are not durable yet. Otherwise, a leaving node could
    // see a count of zero and stop while it is accepting a hint.
    setup.statistics().update(pending.counts(), Math.max(0, state.bytes() + pending.growth()));
    List<Event> events = rows.hasUncommittedEvents() ? List.of() : pending.takeEvents();
    return Effect().persist(events).thenRun(this::onPersisted);
  }

  private void onPersisted(State state) {
    try {
      if (rows.hasUncommittedEvents()) {
        rows.commit(state);
      }
    } catch (DiskFullException e) {
      // The disk is full, so retry the commit later. The events are safe in the journal, and the
      // parent actor keeps serving reads.
      timers.startSingleTimer(Flush.INSTANCE, EventSourcedTable.RETRY_DELAY);
      return;
    }
    if (pending.hasChanges()) {
      context.getSelf().tell(Flush.INSTANCE);
    } else {
      parent.tell(Ready.INSTANCE);
      pending.complete();
    }
  }

  /** Replays the events of an offline journal into a hint table, without starting the actor. */
  public static void replay(OfflineJournal journal, TableId id, RowStore store)
      throws InterruptedException {
    EventSourcedTable<State> rows =
        new EventSourcedTable<>(id, store, HintStoreSerializer::encodeState);
    State restored = HintStoreSerializer.decodeState(rows.mark().note());
    rows.replay(journal, restored, Event.class, eventHandler(rows));
  }
}
