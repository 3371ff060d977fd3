package aitta.server.strong.replica;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Effects;
import aitta.core.raft.Entry;
import aitta.core.raft.Fact;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.core.raft.RaftProtocol;
import aitta.core.strong.ChangeIndex;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.persistence.RowLog;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.Cleaning;
import aitta.server.strong.execution.EntryClock;
import aitta.server.strong.execution.LeaderExecution;
import aitta.server.strong.execution.PendingAnswers;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.DecidedRows;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.StoredRows;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * A log whose table has all events: does what {@link RaftProtocol} wants, and where it leads, has
 * {@link LeaderExecution} run what waits. For the thread of its {@link RaftReplica}.
 */
final class ActiveRaftReplica {
  /** Time in which decided entries find company on their way to the table. */
  private static final Duration APPLY_DELAY = Duration.ofMillis(200);

  private static final Duration COPY_LIFE = Duration.ofSeconds(30);

  /** Time between two looks at requests that wait for a long one. */
  private static final long REFUSE_MILLIS = 50;

  private static final long HAND_OVER_MILLIS = 2_000;

  private final TableId table;
  private final RaftSetup shared;
  private final ActorContext<RaftReplica.Command> context;
  private final TimerScheduler<RaftReplica.Command> timers;
  private final RowLog events;
  private final RaftProtocol log;
  private final RaftTable rows;
  private final TableEvents writes;
  private final EntryClock clock;
  private final PendingAnswers pending;
  private final LeaderExecution judging;
  private final SnapshotReceiver copied;
  private final SnapshotSender served;
  private final AppliedEntries applied;
  private DecidedRows decided;
  private NodeId doubted; // leader that did not answer somebody, nor this node since; null for none
  private NodeId lastLeader; // null for none
  private boolean isDiskFull;
  private long handOverAtMillis = Long.MIN_VALUE;
  private long tickAtMillis = RaftProtocol.NEVER;

  /**
   * @param members of the range's newest epoch
   * @param saved what {@code rows} have read
   */
  ActiveRaftReplica(
      TableId table,
      RaftSetup shared,
      ActorContext<RaftReplica.Command> context,
      TimerScheduler<RaftReplica.Command> timers,
      RowLog events,
      Members members,
      RaftTable rows,
      PersistentState saved) {
    this.table = table;
    this.shared = shared;
    this.context = context;
    this.timers = timers;
    this.events = events;
    this.rows = rows;
    log = new RaftProtocol(shared.self(), members, saved, shared.random());
    writes = new TableEvents(table, shared.store(), rows, saved.applied());
    decided = new DecidedRows(new StoredRows(table, shared.store()), saved.applied());
    clock = new EntryClock(shared.clock());
    clock.decided(rows.lastMillis());
    Cleaning cleaning =
        new Cleaning(
            shared.grace().toMillis(), millis -> startTimer(RaftReplica.Due.CLEAN, millis));
    pending = new PendingAnswers(shared.judge(), members.owners().size());
    judging =
        new LeaderExecution(
            shared,
            members.owners().size(),
            pending,
            cleaning,
            () -> shared.starts().next(table.range()),
            millis -> startTimer(RaftReplica.Due.SILENT, millis),
            context.getSelf()::tell);
    served = new SnapshotSender(table, shared.store());
    applied = new AppliedEntries(saved.applied());
    ActorRef<RaftReplica.Command> self = context.getSelf();
    copied =
        new SnapshotReceiver(
            table.range(),
            shared.peers(),
            (from, reply) -> self.tell(new RaftReplica.Given(from, reply)),
            () -> startTimer(RaftReplica.Due.COPY, SnapshotReceiver.PART_MILLIS));
  }

  /** Begins to vote, and perhaps to lead. */
  void begin(Set<NodeId> reachable) {
    tell(Fact.Signal.TICK);
    for (NodeId owner : shared.members().apply(table.range()).all()) {
      if (!reachable.contains(owner)) {
        tell(new Fact.PeerGone(owner));
      }
    }
    goOn();
  }

  /** Learns which nodes can be reached, and perhaps of new owners. */
  void reach(Set<NodeId> before, Set<NodeId> nodes) {
    Members members = shared.members().apply(table.range());
    tell(new Fact.Reconfigured(members));
    for (NodeId owner : members.all()) {
      if (before.contains(owner) != nodes.contains(owner)) {
        tell(nodes.contains(owner) ? new Fact.PeerBack(owner) : new Fact.PeerGone(owner));
      }
    }
    judging.reach(before, nodes);
  }

  void take(RaftReplica.Command message) {
    if (message instanceof LeaderRequest request) {
      judging.add(request);
    } else if (message instanceof RaftReplica.Hear hear) {
      doubted = hear.from().equals(doubted) ? null : doubted;
      tell(new Fact.Received(hear.from(), hear.message()));
    } else if (message instanceof RaftReplica.Doubt doubt) {
      if (log.leader().filter(doubt.leader()::equals).isPresent()) {
        doubted = doubt.leader();
        tell(Fact.Signal.LEADER_SILENT);
      }
    } else if (message == RaftReplica.Order.HAND_OVER) {
      tell(Fact.Signal.HAND_OVER);
    } else if (message == RaftReplica.Order.ACCEPT_LOSS) {
      tell(Fact.Signal.LOSS_ACCEPTED);
    } else if (message == RaftReplica.Due.TICK) {
      tickAtMillis = RaftProtocol.NEVER;
      tell(Fact.Signal.TICK);
    } else if (message == RaftReplica.Due.APPLY) {
      writes.apply();
    } else if (message instanceof RaftReplica.Learn learn) {
      tell(new Fact.Reconfigured(learn.members()));
    } else if (message instanceof RaftReplica.Serve serve) {
      served.add(serve);
      writes.apply();
    } else if (message instanceof RaftReplica.Apply apply) {
      applied.await(decided.decided(), clock.millis(), apply.then());
      writes.apply();
    } else if (message instanceof RaftReplica.Follow follow) {
      serveFeed(follow);
    } else if (message instanceof RaftReplica.Given given) {
      copied.take(given.from(), given.reply());
    } else if (message == RaftReplica.Due.COPY) {
      copied.retry();
    } else if (message == RaftReplica.Due.CLEAN) {
      judging.clean();
    } else if (message == RaftReplica.Due.SILENT) {
      judging.silent();
    } else if (message instanceof RaftReplica.Ran ran) {
      judging.ran(ran.run(), ran.outcome());
    } else if (message == RaftReplica.Due.BUSY) {
      follow(judging.refuseLate(decided));
    } else if (message == RaftReplica.Due.REST) {
      served.close();
    }
  }

  /**
   * Serves a feed once a majority has confirmed this node as the leader. Any other owner refuses
   * immediately rather than wait for a leader, because the feed tries all owners anyway.
   */
  private void serveFeed(RaftReplica.Follow follow) {
    if (log.leader().filter(shared.self()::equals).isEmpty()) {
      follow.refuse();
    } else if (follow.isConfirmed()) {
      follow.reply().accept(FeedPages.answer(follow.fetch(), decided));
    } else {
      ActorRef<RaftReplica.Command> self = context.getSelf();
      judging.add(
          RaftRouter.confirmation(
              follow.deadlineNanos(), () -> self.tell(follow.confirmed()), follow::refuse));
    }
  }

  private void tell(Fact fact) {
    boolean wasWhole = log.isWhole();
    Effects effects = log.on(fact, nowMillis());
    if (!wasWhole && log.isWhole()) { // also by an accepted loss: no late part may overwrite it
      copied.end();
      writes.clear(false);
    }
    log.keepAtMost(shared.room().allow(table.range(), log.bytes(), log.isOwnerAway()));
    follow(effects);
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(shared.clock().nanos());
  }

  private void follow(Effects effects) {
    if (effects.write() != null) {
      writes.add(effects.write());
    }
    Message last = null;
    byte[] encoded = null;
    for (Effects.OutgoingMessage one : effects.messages()) {
      if (!one.message().equals(last)) { // followers mostly get the same
        last = one.message();
        encoded = RaftFormat.encode(last);
      }
      shared.peers().ask(one.to(), new PeerMessage.OfRaft(0, table.range(), encoded), 0);
    }
    shared.statistics().decided(effects.decided().size());
    for (Entry entry : effects.decided()) {
      aitta.core.strong.row.EntryEffects changes =
          entry.content() instanceof Change change ? change.takeEffects() : null;
      decided.add(entry.at().index(), changes);
      if (changes != null) {
        clock.decided(changes.millis());
        tell(changes);
      }
      judging.decided();
      pending.decided(entry.at());
    }
    effects.answers().forEach(this::answer);
    long wakeAt = effects.wakeAtMillis();
    if (wakeAt < tickAtMillis) { // a tick that comes too early does no harm
      tickAtMillis = wakeAt;
      startTimer(RaftReplica.Due.TICK, Math.max(0, wakeAt - nowMillis()));
    }
  }

  private void tell(aitta.core.strong.row.EntryEffects changes) {
    if (shared.signals().isListenedTo()) {
      for (Key key : ChangeIndex.in(changes)) {
        shared.signals().changed(table.range(), key);
      }
    }
  }

  private void startTimer(RaftReplica.Due due, long millis) {
    timers.startSingleTimer(due, Duration.ofMillis(millis));
  }

  private void answer(Effects.Answer answer) {
    NodeId leader = log.leader().orElse(null);
    if (answer instanceof Effects.ReadConfirmed fresh) {
      pending.confirmed(fresh.number());
    } else if (answer instanceof Effects.ReadRejected reads) {
      pending.unconfirmed(reads.number(), leader);
    } else if (answer instanceof Effects.ProposalRejected not) {
      pending.lost(not.at(), false, leader);
    } else if (answer instanceof Effects.ProposalUncertain may) {
      pending.lost(may.at(), true, leader);
    } else if (answer instanceof Effects.OwnershipEnded) {
      copied.end();
      writes.clear(true);
    } else {
      writes.clear(false);
      copied.begin(((Effects.FetchSnapshot) answer).leader());
    }
  }

  /** Runs what waits, if this node leads, and writes what there is to write. */
  void goOn() {
    followDisk();
    Optional<Position> turn = log.turn();
    judging.keepTurn(log.leader().filter(shared.self()::equals).isPresent(), turn.orElse(null));
    while (judging.isWaiting() && turn.isPresent()) {
      judging.forget(shared.clock().nanos());
      if (judging.isWaiting()) {
        follow(judging.run(turn.get(), decided, clock.millis()));
      }
      turn = log.turn();
    }
    NodeId leader = log.leader().orElse(null);
    if (!Objects.equals(leader, lastLeader)) {
      context.getLog().debug("range {} is led by {}", table.range(), leader);
      lastLeader = leader;
    }
    if (leader != null && !leader.equals(shared.self()) && !leader.equals(doubted)) {
      judging.refer(leader); // else they wait until there is one
    }
    if (judging.isHeldUp() && !timers.isTimerActive(RaftReplica.Due.BUSY)) {
      startTimer(RaftReplica.Due.BUSY, REFUSE_MILLIS);
    }
    write();
    serve();
    if (shared.self().equals(leader)) {
      shared.statistics().leads(table.range(), judging.open());
    } else if (leader != null) { // until then, those that wait here can be sent nowhere
      shared.statistics().leadsNot(table.range());
    }
    shared
        .states()
        .note(
            table.range(), log.canReconfigure() ? log.epoch() : 0, log.isWaiting(), !log.isWhole());
  }

  /** Leaves the lead to others while the disk is full. Theirs may be, too: so it asks again. */
  private void followDisk() {
    if (isDiskFull != shared.room().isDiskFull()) {
      isDiskFull = !isDiskFull;
      tell(isDiskFull ? Fact.Signal.HAND_OVER : Fact.Signal.MAY_LEAD);
    } else if (isDiskFull && log.turn().isPresent() && nowMillis() >= handOverAtMillis) {
      handOverAtMillis = nowMillis() + HAND_OVER_MILLIS;
      tell(Fact.Signal.HAND_OVER);
    }
  }

  /**
   * @param step null for none
   */
  private void follow(LeaderExecution.Step step) {
    if (step instanceof LeaderExecution.Decide decide) {
      tell(new Fact.Propose(decide.at(), new Change(decide.effects())));
    } else if (step instanceof LeaderExecution.Confirm confirm) {
      tell(new Fact.Read(confirm.read()));
    }
  }

  /**
   * Writes the next event. Decided entries reach the table with it; where there is none, with one
   * of their own, after a while.
   */
  private void write() {
    if (writes.isWriting()) {
      return;
    }
    RowsChanged event = writes.next(decided.decided(), copied.part(), log.promises());
    if (event != null) {
      timers.cancel(RaftReplica.Due.APPLY);
      events.append(event);
    } else if (decided.decided() > writes.applied()
        && !timers.isTimerActive(RaftReplica.Due.APPLY)) {
      timers.startSingleTimer(RaftReplica.Due.APPLY, APPLY_DELAY);
    }
    decided.rest();
  }

  /**
   * Answers questions for a copy as soon as the table has everything that is decided. One that is
   * not whole any more refuses: A led and was asked by the new owner D, but has left the range
   * since and deletes its rows. D would take what is left for everything.
   */
  private void serve() {
    if (!log.hasItsTable()) {
      served.refuse();
    } else if (served.isAsked() && !writes.isWriting() && writes.applied() == decided.decided()) {
      served.answer(log.applied());
      timers.startSingleTimer(RaftReplica.Due.REST, COPY_LIFE);
    }
  }

  /** See {@link RaftProtocol#isReplicated}. */
  boolean isReplicated() {
    return log.isReplicated();
  }

  /** What a decided entry does that the table lacks; null if that is not known any more. */
  aitta.core.strong.row.EntryEffects effects(long index) {
    return decided.effects(index);
  }

  /** Goes on after an event is on disk; false if the log has to be read from its table again. */
  boolean written() {
    TableEvents.Writing written = writes.written();
    if (copied.hasGivenUpLast(written.part())) {
      return false;
    }
    decided.stored(writes.applied());
    applied.reached(writes.applied());
    if (written.part() != null && copied.isCompleteWith(written.part())) {
      replaced(written.part().at());
    }
    if (written.write() != null) {
      shared.lost().noted(table.range());
      tell(new Fact.Persisted(written.write().number()));
    }
    goOn();
    return true;
  }

  /** Goes on with the table that was copied from the leader, as of an entry. */
  private void replaced(Position at) {
    clock.decided(rows.lastMillis());
    decided = new DecidedRows(new StoredRows(table, shared.store()), at.index());
    tell(new Fact.SnapshotInstalled(at));
  }

  /** Fails what waits: whether the last event is on disk is unknown. */
  void fail() {
    pending.fail();
    judging.fail();
    shared.statistics().leadsNot(table.range());
    shared.room().release(table.range());
    decided.rest();
    served.close();
    copied.end();
  }
}
