package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.raft.HardState;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.raft.PersistentState;
import aitta.server.cluster.peer.Inbox;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.persistence.Damage;
import aitta.server.persistence.RowLog;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.execution.LongRun;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Persistent actor of one owner's log of a range, with the objects of strong buckets in its table.
 * Its events are replayed first, then {@link ActiveRaftReplica} does the work. Runs on the storage
 * dispatcher, whose threads may wait for the disk.
 */
public final class RaftReplica extends AbstractBehavior<RaftReplica.Command>
    implements RowLog.Owner {
  public sealed interface Command
      permits Hear,
          LeaderRequest,
          Arrived,
          Reach,
          Doubt,
          Learn,
          Serve,
          Apply,
          Follow,
          Given,
          Ran,
          Damaged,
          Due,
          Order {}

  /** A message of another owner's log. */
  public record Hear(NodeId from, Message message) implements Command {}

  /** Messages have arrived. What they change becomes one entry. */
  public record Arrived(Inbox<Command> inbox) implements Command {}

  /** Reports which nodes can be reached now. */
  public record Reach(Set<NodeId> nodes) implements Command {}

  /** Reports that somebody waits in vain for this leader. */
  public record Doubt(NodeId leader) implements Command {}

  /** Reports that the range has new owners. */
  public record Learn(Members members) implements Command {}

  /** A question for a part of the objects. */
  public record Serve(
      NodeId from, PeerMessage.FetchObjects question, Consumer<PeerMessage.Reply> reply)
      implements Command {}

  /** Tells {@code then} the log's time, once the table has all entries that are decided now. */
  public record Apply(LongConsumer then) implements Command {}

  /**
   * A feed's request for changes.
   *
   * @param isConfirmed whether a majority has confirmed this node as the leader since it arrived
   */
  record Follow(
      RangeMessage.FetchChanges fetch,
      long deadlineNanos,
      Consumer<PeerMessage.Reply> reply,
      boolean isConfirmed)
      implements Command {
    Follow confirmed() {
      return new Follow(fetch, deadlineNanos, reply, true);
    }

    /** Makes the feed try another owner. */
    void refuse() {
      String detail = "this node cannot serve range " + fetch.range() + " as its leader now";
      reply.accept(new PeerMessage.Refused(fetch.id(), PeerMessage.Reason.NOT_CAUGHT_UP, detail));
    }
  }

  /** Orders of the node. */
  public enum Order implements Command {
    /** Lets another owner lead: this node is about to stop. */
    HAND_OVER,
    /** Goes on though acknowledged writes may be lost: an operator has said so. */
    ACCEPT_LOSS
  }

  /** A part of the leader's objects, or a refusal. */
  record Given(byte[] from, PeerMessage.Reply reply) implements Command {}

  /**
   * Tells of the end of a request that has run in a thread of its own.
   *
   * @param outcome null if it was stopped
   */
  public record Ran(LongRun run, Outcome outcome) implements Command {}

  /** Reports that a request has met rows that cannot be read. */
  public record Damaged(CorruptionException why) implements Command {}

  enum Due implements Command {
    REFUSE,
    TICK,
    APPLY,
    COPY,
    CLEAN,
    BUSY,
    SILENT,
    START,
    REST
  }

  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

  /** Limit of messages that wait for the replay of events. */
  private static final int MAX_EARLY = 256;

  /** Time for which requests wait for it: a new log needs no more. */
  private static final Duration REPLAY = Duration.ofMillis(200);

  private static final String DAMAGED =
      "the only copy of range %d is damaged; restore a backup, or repair with accept-loss=true";

  private final RaftSetup shared;
  private final TimerScheduler<Command> timers;
  private final RowLog events;
  private TableId table;
  private Set<NodeId> reachable;
  private ActiveRaftReplica log; // null while the events are replayed, or damage has stopped it
  private RaftSalvage salvage; // null for none
  private final List<Command> early = new ArrayList<>(); // what has come meanwhile

  private RaftReplica(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      TableId table,
      RaftSetup shared,
      RowLog events) {
    super(context);
    context.setLoggerName(RaftReplica.class);
    this.table = RaftSalvage.tableInUse(shared.store(), table);
    this.shared = shared;
    this.timers = timers;
    this.events = events;
    reachable = shared.states().reachable();
    events.start(this.table, this);
  }

  public static Behavior<Command> create(TableId table, RaftSetup shared) {
    return RowLog.of(
        Command.class,
        shared.store(),
        (context, timers, events) -> new RaftReplica(context, timers, table, shared, events));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Command.class, this::on)
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  /** Sends what waits here to other owners. */
  private Behavior<Command> onEnd() {
    if (log != null) {
      log.fail();
    }
    refuse();
    shared.states().note(table.range(), 0, false, true);
    return this;
  }

  private Behavior<Command> on(Command message) {
    try {
      take(message);
      if (log != null) {
        log.goOn();
      }
    } catch (CorruptionException e) {
      if (startsAnew(e)) {
        return this;
      } else if (!isDamaged()) {
        throw e;
      }
      stop();
    }
    return this;
  }

  /** Whether it goes on with another table, as this one is damaged. */
  private boolean startsAnew(CorruptionException why) {
    boolean isReplaced = why.tables().contains(table) && replaces(why);
    if (isReplaced) {
      stop();
      events.start(table, this);
    }
    return isReplaced;
  }

  private void take(Command message) {
    if (message instanceof Arrived arrived) {
      arrived.inbox().take().forEach(this::take);
    } else if (message instanceof Damaged damaged) {
      startsAnew(damaged.why());
    } else if (message == Due.START) {
      events.start(table, this);
    } else if (message == Order.ACCEPT_LOSS && isDamaged() && hasOnlyCopy()) {
      getContext().getLog().warn("{}: an operator has accepted the loss of what is damaged", table);
      stop();
      shared.states().noteDamage(table.range(), false);
      shared.states().noteOpened(table.range(), false);
      table = table.next();
      salvage = new RaftSalvage(table, shared);
      events.start(table, this);
    } else if (message instanceof Reach reach) {
      Set<NodeId> before = reachable;
      reachable = reach.nodes();
      if (log != null) {
        log.reach(before, reachable);
      }
      if (isDamaged() && !hasOnlyCopy()) {
        shared.states().noteDamage(table.range(), false);
        if (log == null) {
          events.start(table, this);
        }
      }
    } else if (log != null) {
      log.take(message);
    } else if (message instanceof LeaderRequest request && isDamaged()) {
      request.answer(new Outcome.QuorumNotMet(1, 0, DAMAGED.formatted(table.range())));
    } else if (message instanceof Follow follow) {
      follow.refuse();
    } else if (message == Due.REFUSE) {
      refuse();
    } else if (message instanceof LeaderRequest || message instanceof Hear) {
      if (early.size() >= MAX_EARLY) {
        refuse();
      }
      early.add(message); // a candidate that got no answer would wait before it asks again
      if (message instanceof LeaderRequest && !timers.isTimerActive(Due.REFUSE)) {
        timers.startSingleTimer(Due.REFUSE, REPLAY);
      }
    }
  }

  /** Sends requests that have waited for the replay to other owners. */
  private void refuse() {
    for (Command one : early) {
      if (one instanceof LeaderRequest request) {
        request.refer(null);
      }
    }
    early.clear();
  }

  @Override
  public void onReady(TableMark mark) {
    if (salvage != null && mark.seqNr() == 0 || RaftSalvage.isUnfinished(shared.store(), table)) {
      stop();
      salvage = new RaftSalvage(table, shared);
      events.append(salvage.next());
      return;
    }
    salvage = null;
    shared.states().noteOpened(table.range(), true);
    RaftTable rows = new RaftTable(table, shared.store());
    PersistentState saved = rows.read(mark);
    Members members = shared.members().apply(table.range());
    if (members.epoch() < saved.state().epoch()) {
      // The node has restarted, and will hear from others who the owners are now. If all have
      // forgotten that, they vote again, and come to the same: so this must not keep it from
      // voting, nor those who wait for it to begin the old epoch.
      shared.states().note(table.range(), saved.state().epoch() - 1, false, false);
      tellOfEpoch(saved.state().epoch(), members.owners());
      timers.startSingleTimer(Due.START, RESTART_DELAY);
      return;
    }
    if (shared.lost().has(table.range()) && rows.note(shared.lost().loss())) {
      saved = saved.lost();
    } else {
      shared.lost().noted(table.range());
    }
    log = new ActiveRaftReplica(table, shared, getContext(), timers, events, members, rows, saved);
    log.begin(reachable);
    timers.cancel(Due.REFUSE);
    early.forEach(log::take);
    early.clear();
    log.goOn();
  }

  private void tellOfEpoch(int epoch, List<NodeId> owners) {
    Message news = new Message(epoch, 0, Message.Signal.NEWER_TERM);
    PeerMessage.OfRaft told = new PeerMessage.OfRaft(0, table.range(), RaftFormat.encode(news));
    owners.stream()
        .filter(owner -> !owner.equals(shared.self()))
        .forEach(owner -> shared.peers().ask(owner, told, 0));
  }

  @Override
  public List<RowChange> changesOf(RowsChanged event, TableMark before) {
    return RaftTable.changesOf(
        event, table, shared.store(), index -> log == null ? null : log.effects(index));
  }

  /** Fails what waits, and starts the log again: whether the last event is on disk is unknown. */
  @Override
  public void onLogFailed(Throwable why) {
    boolean isReplaced = replaces(why);
    stop();
    if (isDamaged() && Damage.isDamageOfDisk(why)) {
      return; // it would meet the same again
    } else if (!isReplaced) {
      getContext().getLog().error("{}: its events have stopped; starting again", table, why);
    }
    timers.startSingleTimer(Due.START, RESTART_DELAY);
  }

  /**
   * Goes on with an empty table if this one is damaged: the leader fills that. Who has the only
   * copy keeps what it can still read; a single owner then waits for an operator's word.
   */
  private boolean replaces(Throwable why) {
    if (!Damage.isDamageOfDisk(why)) {
      return false;
    } else if (log == null ? hasOnlyCopy() : !log.isReplicated()) {
      if (hasOnlyCopy() && !isDamaged()) {
        getContext().getLog().error(DAMAGED.formatted(table.range()), why);
        shared.states().noteDamage(table.range(), true);
      }
      return false;
    }
    getContext()
        .getLog()
        .error(
            "range {}: this node's log, table {}, is dropped and rebuilt from the other owners: {}",
            table.range(),
            table,
            why.getMessage());
    table = shared.lost().replace(table, next -> RaftTable.beginLost(next, shared.store()));
    shared.store().flush();
    return true;
  }

  private boolean isDamaged() {
    return shared.states().isDamaged(table.range());
  }

  private boolean hasOnlyCopy() {
    return shared.members().apply(table.range()).owners().equals(List.of(shared.self()))
        && RaftSalvage.exists(shared.store(), table)
        && !isHalfCopied();
  }

  /** Whether the table is known to be on its way from another owner, who has all of it. */
  private boolean isHalfCopied() {
    try {
      byte[] row = shared.store().get(table, RaftTable.STATE);
      return row != null
          && RaftFormat.readState(new Input(row)).table() == HardState.Table.COPYING
          && !RaftSalvage.isUnfinished(shared.store(), table);
    } catch (CorruptionException e) { // a first copy counts as applied only with its last part
      return !shared.members().apply(table.range()).before().isEmpty()
          && RaftSalvage.applied(shared.store(), table) == 0;
    }
  }

  private void stop() {
    shared.states().note(table.range(), 0, false, true);
    if (log != null) {
      log.fail();
      log = null;
    }
    refuse();
    timers.cancelAll();
  }

  @Override
  public void onWritten(long seqNr) {
    RowsChanged salvaged = salvage == null ? null : salvage.next();
    if (salvaged != null) {
      events.append(salvaged);
    } else if (salvage != null || log != null && !log.written()) {
      stop();
      events.start(table, this);
    }
  }
}
