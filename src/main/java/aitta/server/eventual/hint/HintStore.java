package aitta.server.eventual.hint;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.Refusals;
import aitta.server.eventual.replica.WaitingWrite;
import aitta.server.persistence.RowLog;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Actor that stores a node's hints. Assigns versions as a fallback node, answers lookups, and
 * delivers hints when their targets are reachable again. Runs on the storage dispatcher, whose
 * threads may wait for the disk.
 */
public final class HintStore extends AbstractBehavior<HintStore.Command> implements RowLog.Owner {
  public sealed interface Command {}

  /**
   * Request of a coordinator, here or on another node.
   *
   * @param reply called once, from this actor's thread
   */
  public record Answer(
      PeerMessage.OfHints question, long deadlineNanos, ActorRef<PeerMessage.Reply> replyTo)
      implements Command {}

  /**
   * Request to assign a version while no owner is reachable, and to store a hint for each owner.
   *
   * @param replaced what the version supersedes and is newer than, beside what the hints here know
   */
  public record AssignVersion(
      List<NodeId> owners, Request.Write write, ClientContext replaced, WaitingWrite waiting)
      implements Command {
    public AssignVersion {
      owners = List.copyOf(owners);
    }
  }

  public record About(
      RangeMessage.HintsAbout question, long deadlineNanos, ActorRef<PeerMessage.Reply> replyTo)
      implements Command {}

  /**
   * Asks whether hints have live versions of a bucket.
   *
   * @param mayHave called once, from this actor's thread; also true while that is not known
   */
  public record FindLive(String bucket, Consumer<Boolean> mayHave) implements Command {}

  private record DeliveryReplied(NodeId target, PeerMessage.Reply reply) implements Command {}

  private record ExpiryReplied(NodeId from, PeerMessage.Reply reply) implements Command {}

  private enum StartLog implements Command {
    INSTANCE
  }

  private enum Deliver implements Command {
    INTERVAL,
    LOOK
  }

  private enum Salvage implements Command {
    INSTANCE
  }

  private record Continue(NodeId target) implements Command {}

  /** The first table of hints on a node. */
  public static final TableId TABLE = TableId.hints(0);

  private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);
  private static final Duration SALVAGE_PAUSE = Duration.ofMillis(5);

  private final HintSetup setup;
  private final TimerScheduler<Command> timers;
  private final HintTables tables;
  private final HintRows rows;
  private final HintDeliveries deliveries;
  private final HintExpiry expiry;
  private final RowLog log;
  private OpenHints hints; // null while the log is replaying

  private HintStore(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      HintSetup setup,
      List<TableId> tables,
      RowLog log) {
    super(context);
    context.setLoggerName(HintStore.class);
    this.setup = setup;
    this.timers = timers;
    this.log = log;
    ActorRef<Command> self = context.getSelf();
    Consumer<String> onUnreadable =
        place -> context.getLog().error("a hint cannot be read and is skipped: {}", place);
    this.tables =
        new HintTables(setup.disk().store(), tables, onUnreadable, setup.disk().discard());
    this.rows = new HintRows(setup.disk().store(), this.tables::inUse, onUnreadable);
    this.deliveries =
        new HintDeliveries(
            setup,
            rows,
            context.getLog(),
            (target, reply) -> self.tell(new DeliveryReplied(target, reply)),
            (target, wait) -> timers.startSingleTimer(target, new Continue(target), wait));
    this.expiry =
        new HintExpiry(setup, rows, (from, reply) -> self.tell(new ExpiryReplied(from, reply)));
    timers.startTimerWithFixedDelay(Deliver.INTERVAL, setup.throttling().get().interval());
    timers.startTimerWithFixedDelay(Deliver.LOOK, LOOK_INTERVAL);
    startLog();
  }

  /**
   * @param tables tables of hints, in order; the last one is in use, the others were damaged
   */
  public static Behavior<Command> create(HintSetup setup, Supplier<List<TableId>> tables) {
    return RowLog.of(
        Command.class,
        setup.disk().store(),
        (context, timers, log) -> new HintStore(context, timers, setup, tables.get(), log));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Answer.class, this::onAnswer)
        .onMessage(AssignVersion.class, this::onAssignVersion)
        .onMessage(About.class, this::onAbout)
        .onMessage(FindLive.class, this::onFindLive)
        .onMessage(DeliveryReplied.class, this::onDeliveryReplied)
        .onMessage(ExpiryReplied.class, this::onExpiryReplied)
        .onMessageEquals(Deliver.INTERVAL, this::onDeliver)
        .onMessageEquals(Deliver.LOOK, this::onLook)
        .onMessage(Continue.class, message -> onContinue(message.target()))
        .onMessage(StartLog.class, message -> startLog())
        .onMessage(Salvage.class, message -> onSalvage())
        .onSignal(PreRestart.class, signal -> onEnding())
        .onSignal(PostStop.class, signal -> onEnding())
        .build();
  }

  private Behavior<Command> startLog() {
    log.start(tables.inUse(), this);
    return this;
  }

  private Behavior<Command> onAnswer(Answer message) {
    if (hints == null) {
      message.replyTo().tell(isStarting(message.question().id()));
    } else {
      hints.answer(message.question(), message.deadlineNanos(), message.replyTo()::tell);
    }
    return this;
  }

  private static PeerMessage.Refused isStarting(long question) {
    return new PeerMessage.Refused(question, Reason.STARTING, "hints");
  }

  private Behavior<Command> onAbout(About message) {
    message
        .replyTo()
        .tell(
            hints == null
                ? isStarting(message.question().id())
                : hints.about(message.question(), message.deadlineNanos()));
    return this;
  }

  private Behavior<Command> onFindLive(FindLive message) {
    message.mayHave().accept(hints == null || hints.mayHaveLive(message.bucket()));
    return this;
  }

  private Behavior<Command> onAssignVersion(AssignVersion message) {
    if (hints == null) {
      message.waiting().refuse(Reason.STARTING, "hints");
    } else {
      hints.assign(message);
    }
    return this;
  }

  // The log

  @Override
  public void onReady(TableMark mark) {
    setup.statistics().replayed(true); // before the hints are counted, which takes long if many
    hints = new OpenHints(setup, tables, rows, mark, getContext().getLog(), log::append);
    tables.restartSalvage();
    onSalvage();
  }

  @Override
  public void onWritten(long seqNr) {
    hints.written();
  }

  @Override
  public void onLogFailed(Throwable why) {
    closeHints();
    if (Refusals.isDamage(why)) {
      TableId damaged = tables.inUse();
      tables.replace();
      getContext()
          .getLog()
          .error(
              "the table of hints {} is damaged; readable hints move to a new one: {}",
              damaged,
              why.getMessage());
      startLog();
    } else {
      setup.statistics().replayed(false); // the node serves without hints
      getContext().getLog().error("the log of hints has stopped; starting it again", why);
      timers.startSingleTimer(StartLog.INSTANCE, RESTART_DELAY);
    }
  }

  private void closeHints() {
    if (hints != null) {
      hints.close();
      hints = null;
    }
  }

  private Behavior<Command> onEnding() {
    closeHints();
    deliveries.giveUp();
    expiry.giveUp();
    return this;
  }

  private Behavior<Command> onSalvage() {
    if (hints != null && tables.isSalvaging()) {
      hints.salvage();
      timers.startSingleTimer(Salvage.INSTANCE, SALVAGE_PAUSE);
    }
    return this;
  }

  // Delivery

  private Behavior<Command> onDeliver() {
    if (hints == null) {
      return this;
    }
    deliveries.tick(hints.counts());
    try {
      expiry.advance();
    } catch (StorageException | MalformedException e) {
      getContext().getLog().error("hints past their age: {}", e.getMessage());
    }
    hints.publish();
    return this;
  }

  private Behavior<Command> onLook() {
    if (hints != null) {
      deliveries.startWalks(hints.counts().keySet());
    }
    return this;
  }

  /** Deletes a hint once its target has acknowledged it, or whoever took it in its place. */
  private Behavior<Command> onDeliveryReplied(DeliveryReplied message) {
    boolean taken =
        message.reply() instanceof PeerMessage.Stored
            || message.reply()
                instanceof PeerMessage.HintStored; // by another node, as this one is leaving
    HintDelivery.Sent sent = deliveries.replied(message.target(), message.reply().id(), taken);
    if (hints != null && sent != null && taken) {
      setup.statistics().delivered(message.target());
      hints.delete(sent.id(), sent.siblings());
    }
    return onContinue(message.target());
  }

  /** Deletes a hint past its age, once enough owners have its siblings. */
  private Behavior<Command> onExpiryReplied(ExpiryReplied message) {
    HintExpiry.Expired asked = expiry.replied(message.from(), message.reply());
    // The owners may be asked again before the deletion is on disk.
    if (hints != null && asked != null && hints.delete(asked.id(), asked.siblings())) {
      setup.statistics().expired();
    }
    return this;
  }

  private Behavior<Command> onContinue(NodeId target) {
    if (hints != null) {
      deliveries.resume(target);
    }
    return this;
  }
}
