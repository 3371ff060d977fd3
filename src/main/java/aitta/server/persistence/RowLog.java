package aitta.server.persistence;

import aitta.core.codec.MalformedException;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.RecoveryPermitter;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * Event log inside a persistent actor that owns a table. Each event is journalled, then applied to
 * the store. At the start the store's own mark serves as the snapshot, and later events are
 * replayed into the store.
 *
 * <p>An {@link EventSourcedBehavior} stashes messages while it replays and writes. Here messages of
 * the owner bypass it: they go to a behavior of their own, which hands over one event at a time.
 * All other messages are the journal's.
 */
public final class RowLog extends BehaviorInterceptor<Object, Object> {
  /** Listener to the log. If the listener cannot read or write the store, the log has failed. */
  public interface Owner {
    /**
     * Reports that the store has all events of the journal.
     *
     * @param mark {@link TableMark#NONE} before the first event
     */
    void onReady(TableMark mark);

    /**
     * Returns the rows that an event changes, those that it names unless said otherwise. Called for
     * each event that is applied to the store, also in a replay.
     *
     * @param before mark of the table before the event
     */
    default List<RowChange> changesOf(RowsChanged event, TableMark before) {
      return event.changes();
    }

    /** Reports that the appended event is in the journal and in the store. */
    void onWritten(long seqNr);

    /**
     * Reports a failure. Whether the last event reached the journal is known only after another
     * {@link #start}.
     *
     * @param why null for a failed write
     */
    void onLogFailed(Throwable why);
  }

  /** Factory of an owner's behavior, which has to start its log at once. */
  public interface Maker<C> {
    Behavior<C> make(ActorContext<C> context, TimerScheduler<C> timers, RowLog log);
  }

  private enum ApplyAgain {
    INSTANCE
  }

  private static final Runnable NOTHING_NEW = () -> {};
  private static final Duration APPLY_AGAIN_AFTER = Duration.ofSeconds(1);

  private final ActorContext<Object> context;
  private final Class<?> commands;
  private final RowStore store;
  private Behavior<Object> behavior; // the owner's
  private Owner owner;
  private boolean replaying; // the journal's answer to a replay is on its way
  private boolean awaitsPermit; // to replay
  private TableId waiting; // table to start once a failed replay is over; null for none
  // Results of the current message
  private Behavior<Object> started;
  private Supplier<RowsChanged> next;
  private Runnable unapplied; // an event for which the disk had no room; null for none
  private Runnable notice = NOTHING_NEW;
  private Throwable unreadable;

  private RowLog(ActorContext<Object> context, Class<?> commands, RowStore store) {
    super(Object.class);
    this.context = context;
    this.commands = commands;
    this.store = store;
  }

  /**
   * Creates the behavior of an actor that owns a table.
   *
   * @param commands type of the owner's messages
   */
  @SuppressWarnings("unchecked") // it gets no other messages, see aroundReceive
  public static <C> Behavior<C> of(Class<C> commands, RowStore store, Maker<C> maker) {
    return Behaviors.<Object>setup(
            context -> {
              RowLog log = new RowLog(context, commands, store);
              Behavior<C> owner =
                  Behaviors.setup(
                      own -> Behaviors.withTimers(timers -> maker.make(own, timers, log)));
              log.behavior = Behavior.start((Behavior<Object>) (Behavior<?>) owner, context);
              return Behaviors.intercept(() -> log, log.follow(null, null));
            })
        .narrow();
  }

  /**
   * Starts the log of a table, in place of the one in use. Waits for the end of a failed replay,
   * whose events would be taken for those of the new one.
   */
  public void start(TableId table, Owner told) {
    owner = told;
    next = null;
    unapplied = null;
    notice = NOTHING_NEW; // of an event that has waited for room, and is not applied now
    waiting = replaying ? table : null;
    started = replaying ? Behaviors.ignore() : new Events(table);
  }

  /** Writes an event. The next one may follow once this is written. */
  public void append(RowsChanged event) {
    append(() -> event);
  }

  /**
   * Writes an event that is made once the current message is done. If it cannot read the store, the
   * log has failed.
   */
  public void append(Supplier<RowsChanged> event) {
    next = event;
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> same, Object message, ReceiveTarget<Object> events) {
    if (commands.isInstance(message)) {
      Behavior<Object> after = Behavior.interpretMessage(behavior, context, message);
      behavior = Behavior.canonicalize(after, behavior, context);
      return follow(Behaviors.same(), events);
    }
    if (message == ApplyAgain.INSTANCE) {
      passOn();
      return follow(Behaviors.same(), events);
    }
    if (message == RecoveryPermitter.RecoveryPermitGranted$.MODULE$) {
      if (!awaitsPermit) {
        returnPermit();
        return Behaviors.same();
      }
      awaitsPermit = false;
    }
    replaying |= message instanceof SnapshotProtocol.LoadSnapshotResult; // a replay follows
    replaying &= !isEndOfReplay(message);
    if (waiting != null && !replaying) {
      start(waiting, owner);
      return follow(Behaviors.same(), events);
    }
    Behavior<Object> after = Behaviors.stopped();
    unreadable = null;
    try {
      after = events.apply(context, message);
    } catch (RuntimeException e) {
      context.getLog().error("the log of a table has failed", e);
    }
    if (Behavior.isAlive(after)) {
      passOn();
    } else {
      fail(unreadable);
    }
    return follow(after, events);
  }

  /**
   * Returns a permit for which an earlier start has asked. Pekko has 50 for a node, and gets one
   * back only from a behavior that has used it: once all are lost, no table starts any more.
   */
  private void returnPermit() {
    Persistence.get(context.getSystem())
        .recoveryPermitter()
        .tell(
            RecoveryPermitter.ReturnRecoveryPermit$.MODULE$, Adapter.toClassic(context.getSelf()));
  }

  /**
   * Applies what was written and tells the owner. The journal has its room before it is needed, the
   * store has not: an event waits for it here, and the owner can still be read.
   */
  private void passOn() {
    try {
      if (unapplied != null) {
        unapplied.run();
        unapplied = null;
      }
    } catch (DiskFullException e) {
      context.scheduleOnce(APPLY_AGAIN_AFTER, context.getSelf(), ApplyAgain.INSTANCE);
      return;
    } catch (RuntimeException e) {
      context.getLog().error("the log of a table has failed", e);
      fail(null);
      return;
    }
    try {
      notice.run();
      notice = NOTHING_NEW;
    } catch (StorageException | MalformedException e) {
      fail(e);
    }
  }

  private static boolean isEndOfReplay(Object message) {
    return message instanceof JournalProtocol.RecoverySuccess
        || message instanceof JournalProtocol.ReplayMessagesFailure;
  }

  private void fail(Throwable why) {
    unapplied = null;
    notice = NOTHING_NEW;
    next = null;
    started = Behaviors.ignore();
    owner.onLogFailed(why);
  }

  private Behavior<Object> follow(Behavior<Object> after, ReceiveTarget<Object> events) {
    if (!Behavior.isAlive(behavior)) {
      return Behaviors.stopped();
    }
    RowsChanged event = null;
    try {
      event = next == null || started != null ? null : next.get();
    } catch (StorageException | MalformedException e) {
      fail(e);
    }
    Behavior<Object> fresh = started;
    started = null;
    next = null;
    if (fresh != null) {
      if (events != null && after == Behaviors.same()) {
        events.signalRestart(context); // one that still replays returns its permit
      }
      awaitsPermit = fresh instanceof Events;
      return fresh;
    }
    if (event == null) {
      return after;
    }
    return after == Behaviors.same()
        ? events.apply(context, event)
        : Behavior.interpretMessage(after, context, event);
  }

  /** Stops or restarts both behaviors. */
  @Override
  public Behavior<Object> aroundSignal(
      TypedActorContext<Object> same, Signal signal, SignalTarget<Object> events) {
    Behavior.interpretSignal(behavior, context, signal);
    return events.apply(context, PostStop.instance());
  }

  private final class Events extends EventSourcedBehavior<Object, RowsChanged, TableMark> {
    private final TableId table;
    private boolean replaying = true;

    private Events(TableId table) {
      super(PersistenceId.ofUniqueId(table.persistenceId()));
      this.table = table;
    }

    /** Creates the behavior without publishing each event to the actor system. */
    @Override
    @SuppressWarnings("unchecked") // to Java, what Pekko's Scala API returns is no behavior
    public Behavior<Object> apply(TypedActorContext<Object> same) {
      return (Behavior<Object>) createEventSourcedBehavior().withEventPublishing(false);
    }

    @Override
    public TableMark emptyState() {
      return TableMark.NONE;
    }

    @Override
    public CommandHandler<Object, RowsChanged, TableMark> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onCommand(
              RowsChanged.class,
              (before, event) ->
                  Effect().persist(event).thenRun(after -> written(after.seqNr(), event, before)))
          .build();
    }

    private void written(long seqNr, RowsChanged event, TableMark before) {
      unapplied = () -> apply(seqNr, event, before);
      notice = () -> owner.onWritten(seqNr);
    }

    private void apply(long seqNr, RowsChanged event, TableMark before) {
      store.apply(table, seqNr, owner.changesOf(event, before), event.note());
    }

    // Called before the journal has confirmed the event, too: the store may only be touched here
    // while replaying.
    @Override
    public EventHandler<TableMark, RowsChanged> eventHandler() {
      return (mark, event) -> {
        TableMark next = new TableMark(mark.seqNr() + 1, event.note());
        if (replaying) {
          expect(next.seqNr());
          apply(next.seqNr(), event, mark);
        }
        return next;
      };
    }

    /** Fails if events are missing between the table and the journal. */
    private void expect(long seqNr) {
      long journalled = lastSequenceNumber(context);
      if (journalled != seqNr) {
        throw new JournalCorruptException(table.persistenceId(), seqNr - 1, journalled - 1);
      }
    }

    @Override
    public SignalHandler<TableMark> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(
              RecoveryCompleted.instance(),
              mark -> {
                expect(mark.seqNr());
                replaying = false;
                notice = () -> owner.onReady(mark);
              })
          .onSignal(RecoveryFailed.class, (mark, failed) -> unreadable = failed.getFailure())
          .build();
    }

    @Override
    public String snapshotPluginId() {
      return "aitta.state-snapshots";
    }
  }
}
