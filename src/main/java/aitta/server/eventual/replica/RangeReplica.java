package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.core.quorum.Request;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.Inbox;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.persistence.RowLog;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Persistent actor of one owner's replica of one range, with its event log ({@link RowLog}) inside.
 * Passes requests to {@link OpenReplica}, which answers them while the log writes, and replaces a
 * damaged table. Runs on the storage dispatcher, whose threads may wait for the disk.
 */
public final class RangeReplica extends AbstractBehavior<RangeReplica.Command>
    implements RowLog.Owner {
  public sealed interface Command {}

  /**
   * Request of a coordinator or another owner, here or on another node.
   *
   * @param question an {@link PeerMessage.OfReplica}, {@link RangeMessage.OfRange}, {@link
   *     OwnerMessage.Prepare} or {@link OwnerMessage.Accept}
   * @param deadlineNanos on the monotonic clock of this node; after it nobody waits for the reply
   * @param reply called once, from this actor's thread
   */
  public record Answer(
      NodeId from,
      PeerMessage.Question question,
      long deadlineNanos,
      ActorRef<PeerMessage.Reply> replyTo)
      implements Command {}

  /**
   * Request to assign the next version of a key, as the owner that coordinates the write.
   *
   * @param replaced what the version supersedes and is newer than, in addition to the client's
   *     context
   */
  public record AssignVersion(
      int epoch, Request.Write write, ClientContext replaced, Mode mode, WaitingWrite waiting)
      implements Command {}

  /** What the replica does with the version that it assigns. */
  public sealed interface Mode {
    /** Stores the version at once. */
    enum Store implements Mode {
      INSTANCE
    }

    /** Only prepares the version, because the node of the client has to approve it first. */
    enum Prepare implements Mode {
      INSTANCE
    }

    /**
     * Stores an approved version of a write with a client's context. If the key has received a
     * later version in the meantime, the replica prepares a new one instead.
     */
    record StorePrepared(AssignedVersion version) implements Mode {}
  }

  /**
   * Requests have arrived. What they change is written as one event.
   *
   * @param inbox has an {@link Answer} or an {@link AssignVersion} of each
   */
  public record Arrived(Inbox<Command> inbox) implements Command {}

  /** Finding about a replica that is not caught up. */
  public enum Verdict {
    /** No other owner has seen it in a later state. */
    CONFIRMED,
    /** Another owner has seen it in a later state. */
    DENIED,
    /** Has the data of enough caught-up owners. */
    CAUGHT_UP,
    /** An operator accepts that writes may be lost. */
    LOSS_ACCEPTED
  }

  /**
   * @param incarnation of the replica that was judged; ignored if the replica has another one by
   *     now
   */
  public record ApplyVerdict(Verdict verdict, long incarnation) implements Command {}

  /**
   * Request to replace an outdated replica, which missed a tombstone collection, with an empty one.
   *
   * @param collections number of collections that the empty one counts as applied
   */
  public record Rebuild(long incarnation, long collections) implements Command {}

  /**
   * @param reply called with keys that have been dead for the grace period; with none if the
   *     replica cannot tell
   */
  public record FindDead(int max, Consumer<List<DeadKey>> reply) implements Command {}

  /** Request to save new incarnations of other replicas without waiting for a write. */
  public enum SaveIncarnations implements Command {
    INSTANCE
  }

  /** Reports that a replica set was decided or forced. */
  public record Learn(ReplicaSet replicaSet) implements Command {}

  /** Request to stop, and to delete the replica's tables. */
  public enum End implements Command {
    INSTANCE
  }

  private enum Due implements Command {
    LOG_START,
    SALVAGE
  }

  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);
  private static final Duration SALVAGE_PAUSE = Duration.ofMillis(5);

  private final int range;
  private final ReplicaSetup shared;
  private final TimerScheduler<Command> timers;
  private final ReplicaTables tables;
  private final Refusals refusals;
  private final RowLog log;
  private OpenReplica replica; // null while the log is replaying

  private RangeReplica(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ReplicaTables tables,
      ReplicaSetup shared,
      RowLog log) {
    super(context);
    context.setLoggerName(RangeReplica.class);
    this.tables = tables;
    this.refusals = new Refusals(shared);
    this.range = tables.inUse().range();
    this.shared = shared;
    this.timers = timers;
    this.log = log;
    startLog();
  }

  /**
   * @param tables tables of this range, in order; the last one is in use, the others were replaced
   * @param fresh whether the range never had data, if the last table has no event yet
   */
  public static Behavior<Command> create(List<TableId> tables, boolean fresh, ReplicaSetup shared) {
    // Outlasts restarts of the actor: a table that was replaced must not come back into use.
    ReplicaTables kept = new ReplicaTables(tables, fresh, shared);
    return RowLog.of(
        Command.class,
        shared.store(),
        (context, timers, log) -> new RangeReplica(context, timers, kept, shared, log));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Answer.class, this::onAnswer)
        .onMessage(AssignVersion.class, this::onAssignVersion)
        .onMessage(Arrived.class, this::onArrived)
        .onMessage(ApplyVerdict.class, this::onVerdict)
        .onMessage(Learn.class, this::onLearn)
        .onMessageEquals(SaveIncarnations.INSTANCE, this::onSaveIncarnations)
        .onMessage(End.class, message -> onEnd())
        .onMessage(Rebuild.class, this::onRebuild)
        .onMessage(FindDead.class, this::onFindDead)
        .onMessageEquals(Due.LOG_START, this::startLog)
        .onMessageEquals(Due.SALVAGE, this::onSalvage)
        .onSignal(PreRestart.class, signal -> onRestart())
        .build();
  }

  private Behavior<Command> onRestart() {
    closeReplica("a defect, which the log tells");
    return this;
  }

  private Behavior<Command> startLog() {
    log.start(tables.inUse(), this);
    return this;
  }

  private Behavior<Command> onAnswer(Answer message) {
    PeerMessage.Question question = message.question();
    Reason reason =
        replica == null ? Reason.STARTING : refusals.of(question, message.deadlineNanos());
    if (reason != null) {
      refuse(message, reason, "range " + range);
      return this;
    }
    try {
      if (question instanceof PeerMessage.OfReplica ofKey) {
        replica.answer(message.from(), ofKey, message.replyTo()::tell);
      } else if (question instanceof OwnerMessage.OfOwners ofOwners) {
        replica.vote(ofOwners, message.replyTo()::tell);
      } else {
        replica.answer(message.from(), (RangeMessage.OfRange) question, message.replyTo()::tell);
        if (replica.outdatedBy() > 0) {
          replaceOutdated(replica.outdatedBy());
        }
      }
    } catch (StorageException | MalformedException e) {
      refuse(message, Refusals.of(e), e.getMessage());
      onStorageError(e);
    }
    return this;
  }

  private void refuse(Answer message, Reason reason, String detail) {
    message.replyTo().tell(new PeerMessage.Refused(message.question().id(), reason, detail));
  }

  private Behavior<Command> onAssignVersion(AssignVersion message) {
    Reason reason = replica == null ? Reason.STARTING : shared.disk().refusal();
    if (reason != null) {
      message.waiting().refuse(reason, "range " + range);
      return this;
    }
    try {
      replica.assign(message);
    } catch (StorageException | MalformedException e) {
      message.waiting().refuse(Refusals.of(e), e.getMessage());
      onStorageError(e);
    }
    return this;
  }

  private Behavior<Command> onArrived(Arrived message) {
    if (replica != null) {
      replica.holdEvents();
    }
    message.inbox().take().forEach(this::handle);
    if (replica != null) {
      replica.releaseEvents();
    }
    return this;
  }

  private Behavior<Command> handle(Command request) {
    return request instanceof Answer answer
        ? onAnswer(answer)
        : onAssignVersion((AssignVersion) request);
  }

  private Behavior<Command> onVerdict(ApplyVerdict message) {
    if (replica != null && replica.incarnation() == message.incarnation()) {
      replica.judge(message.verdict());
      dropReplaced();
    }
    return this;
  }

  private Behavior<Command> onLearn(Learn message) {
    if (replica != null) {
      replica.learn(message.replicaSet()); // else read when the log has started
    }
    return this;
  }

  private Behavior<Command> onSaveIncarnations() {
    if (replica != null) {
      replica.saveIncarnations(); // else done when the log has started
    }
    return this;
  }

  private Behavior<Command> onEnd() {
    closeReplica("this node does not own the range any more");
    tables.discardAll();
    return Behaviors.stopped();
  }

  private Behavior<Command> onFindDead(FindDead message) {
    List<DeadKey> dead = List.of();
    try {
      // After a collection, a table that is being salvaged would count as outdated.
      dead = replica == null || tables.salvage() != null ? dead : replica.deadKeys(message.max());
    } catch (StorageException | MalformedException e) {
      onStorageError(e);
    }
    message.reply().accept(dead);
    return this;
  }

  // The log

  @Override
  public void onReady(TableMark mark) {
    ReplicaSet newest = shared.ownership().replicaSets().apply(range);
    replica = new OpenReplica(tables.inUse(), shared, mark, tables.origin(), newest, log::append);
    tables.begun();
    dropReplaced();
    if (tables.salvage() != null) {
      timers.startSingleTimer(Due.SALVAGE, SALVAGE_PAUSE);
    }
  }

  @Override
  public void onWritten(long seqNr) {
    boolean wasCaughtUp = replica.isCaughtUp();
    replica.written(seqNr);
    if (!wasCaughtUp) {
      dropReplaced();
    }
  }

  /**
   * Fails waiting requests and restarts the log. Whether the last event is in the journal is
   * unknown, so the new start has a new writer id.
   */
  @Override
  public void onLogFailed(Throwable why) {
    closeReplica("its log failed");
    if (Refusals.isDamage(why)) {
      replaceTable(why.getMessage(), tables.collectionsOnDisk(), true);
    } else {
      getContext().getLog().error("range {}: its log has stopped; starting it again", range, why);
      timers.startSingleTimer(Due.LOG_START, RESTART_DELAY);
    }
  }

  private void closeReplica(String why) {
    if (replica != null) {
      replica.close(why);
      replica = null;
    }
    shared.published().statistics().restarting(range);
  }

  // Replaced tables

  private void onStorageError(RuntimeException e) {
    getContext().getLog().error("range {}, table {}: {}", range, tables.inUse(), e.getMessage());
    if (Refusals.isDamage(e)) {
      closeReplica("its table is replaced");
      replaceTable(e.getMessage(), tables.collectionsOnDisk(), true);
    }
  }

  private Behavior<Command> onRebuild(Rebuild message) {
    if (replica != null && replica.incarnation() == message.incarnation()) {
      replaceOutdated(message.collections());
    }
    return this;
  }

  private void replaceOutdated(long collections) {
    if (!replica.adoptCollections(collections)) {
      closeReplica("its table is replaced");
      replaceTable("it missed a tombstone collection", collections, false);
    }
  }

  private void replaceTable(String why, long collections, boolean isSalvaged) {
    tables.replace(why, collections, isSalvaged);
    startLog();
  }

  private Behavior<Command> onSalvage() {
    TableSalvage salvage = tables.salvage();
    if (replica == null || salvage == null) {
      return this;
    }
    if (salvage.isOver()) {
      getContext().getLog().info("range {}: {}", range, salvage);
      tables.endSalvage();
      dropReplaced();
    } else if (shared.disk().refusal() == null) {
      replica.salvage(salvage.next());
    }
    timers.startSingleTimer(Due.SALVAGE, SALVAGE_PAUSE);
    return this;
  }

  /** Deletes replaced tables once the replica is caught up. */
  private void dropReplaced() {
    if (replica != null && replica.isCaughtUp()) {
      tables.dropReplaced();
    }
  }
}
