package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Confirmation;
import aitta.core.raft.Effects;
import aitta.core.raft.Entry;
import aitta.core.raft.Fact;
import aitta.core.raft.Members;
import aitta.core.raft.Message;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.core.raft.RaftProtocol;
import aitta.core.raft.ReplicaProgress;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Layout;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.persistence.RequestGuard;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.CleanupScheduler;
import aitta.server.strong.execution.EntryClock;
import aitta.server.strong.execution.LeaderExecution;
import aitta.server.strong.execution.LeaderRequest;
import aitta.server.strong.execution.PendingResponses;
import aitta.server.strong.replica.RaftReplica.AcceptLoss;
import aitta.server.strong.replica.RaftReplica.Applied;
import aitta.server.strong.replica.RaftReplica.AwaitApplied;
import aitta.server.strong.replica.RaftReplica.AwaitResponse;
import aitta.server.strong.replica.RaftReplica.Command;
import aitta.server.strong.replica.RaftReplica.EventBatch;
import aitta.server.strong.replica.RaftReplica.Execute;
import aitta.server.strong.replica.RaftReplica.FetchChanges;
import aitta.server.strong.replica.RaftReplica.FetchSnapshotChunk;
import aitta.server.strong.replica.RaftReplica.LeaderSuspected;
import aitta.server.strong.replica.RaftReplica.NotLeader;
import aitta.server.strong.replica.RaftReplica.OwnersChanged;
import aitta.server.strong.replica.RaftReplica.RaftMessage;
import aitta.server.strong.replica.RaftReplica.ReachabilityChanged;
import aitta.server.strong.replica.RaftReplica.Resume;
import aitta.server.strong.replica.RaftReplica.SnapshotChunkReceived;
import aitta.server.strong.replica.RaftReplica.State;
import aitta.server.strong.replica.RaftReplica.StillWaiting;
import aitta.server.strong.replica.RaftReplica.Timeout;
import aitta.server.strong.replica.RaftReplica.TransferLeadership;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.CommittedRows;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.StoredRows;
import aitta.server.support.memory.Permit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.TimerScheduler;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The phase of a {@link RaftReplica} after its recovery. It feeds commands to {@link RaftProtocol}
 * and carries out the resulting effects. On the leader it also has {@link LeaderExecution} run the
 * waiting requests. Confined to the replica's actor.
 */
final class ActiveRaftReplica {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

  /**
   * Maximum time for which applying committed entries is delayed, in the hope of combining it with
   * another disk write. Continuous backups read only applied rows, so {@code IncrementShare.DELAY}
   * must cover this time.
   */
  private static final long APPLY_DELAY_MILLIS = 500;

  private static final long HAND_OVER_MILLIS = 2_000;

  /**
   * How early the protocol's timer may fire. Moving the timer is cheaper than waking the actor, but
   * not if it is moved for every entry of a busy range.
   */
  private static final long TICK_SLACK_MILLIS = 20;

  /** The rows without which the leader can execute no request. */
  private static final List<byte[]> SHARED_ROWS =
      List.of(RaftTable.MILLIS, Layout.REBUILD, Layout.LOG_TIME, Layout.PLACES, Layout.NEXT_CHANGE);

  /** A dummy read that only serves to have a majority confirm the leadership. */
  private static final Request ANY_READ =
      new Request.Read(Key.of("any", "any"), ConsistencyLevel.ONE, false, Duration.ZERO);

  /**
   * An {@link AwaitApplied} request that completes once the entry at {@code index} has been applied
   * to the table.
   */
  private record Barrier(long index, long logMillis, ActorRef<AwaitResponse> replyTo) {}

  private final TableId table;
  private final int range;
  private final RaftSetup setup;
  private final ActorRef<Object> self;
  private final TimerScheduler timers;
  private final RaftProtocol raft;
  private final RaftTable rows;
  private final PendingEvents events;
  private final EntryClock clock;
  private final PendingResponses pending;
  private final LeaderExecution execution;
  private final SnapshotReceiver snapshotReceiver;
  private final SnapshotSender snapshotSender;
  private final HoleFiller filler;
  private final LogRepair repair;
  private final TableRebuild rebuild;
  private final EntryLoader loader;
  private final Permit receivedEntries;
  // keyed by the id of the leadership check
  private final Map<Long, Command> awaitingLeadership = new HashMap<>();
  private final Deque<Barrier> barriers = new ArrayDeque<>(); // ordered by index

  private State state;
  private Position batchAt; // the last applied entry after the batch in flight
  private Position detached; // the newest detached entry, or the start if there is none
  private volatile int owners; // in the newest epoch; also read by long-running requests
  private Set<NodeId> voters; // in the newest epoch; their clocks determine the log time
  private CommittedRows committed;
  private Set<NodeId> reachable;
  // a leader that has sent nothing since it was suspected of failure
  private @Nullable NodeId suspected;
  private @Nullable NodeId lastLeader;
  private boolean isYielding;
  private Set<NodeId> slowDisks = Set.of();
  private @Nullable Confirmation publishedConfirmation;
  private long lastLeadershipCheck;
  private long handOverAtMillis = Long.MIN_VALUE;
  private long tickAtMillis = RaftProtocol.NEVER;

  /**
   * Creates the protocol instance from the recovered state.
   *
   * @param members the voters in the newest epoch of the range
   * @param stored the Raft state that was read from the table
   */
  ActiveRaftReplica(
      TableId table,
      RaftSetup setup,
      Members members,
      PersistentState stored,
      State state,
      ActorRef<Object> self,
      TimerScheduler timers) {
    this.table = table;
    this.range = table.range();
    this.setup = setup;
    this.state = state;
    this.self = self;
    this.timers = timers;
    reachable = setup.states().reachable();
    rows = new RaftTable(table, setup.store());
    events = new PendingEvents(table, setup.store(), stored);
    long loss = setup.lost().loss();
    boolean isLost = setup.lost().has(range) && !rows.hasRecordedLoss(loss);
    if (isLost) {
      events.recordLoss(loss);
    } else {
      setup.lost().noted(range);
    }
    Runnable wake = () -> self.tell(Resume.INSTANCE);
    loader =
        new EntryLoader(
            rows,
            setup.transfers(),
            setup.peers(),
            setup.clock(),
            () -> committed.commitIndex(),
            wake);
    raft =
        new RaftProtocol(
            setup.self(),
            members,
            isLost ? stored.lost(setup.lost().evidence()) : stored,
            loader,
            setup.random());
    committed = new CommittedRows(new StoredRows(table, setup.store()), stored.applied());
    clock = new EntryClock(setup.clock(), setup.peers().clusterClock());
    clock.committed(rows.lastMillis());
    owners = members.owners().size();
    voters = members.all();
    pending = new PendingResponses(setup.executor(), () -> owners, setup.clock());
    CleanupScheduler cleaning =
        new CleanupScheduler(setup.retention(), millis -> startTimer(Timeout.CLEANUP, millis));
    execution =
        new LeaderExecution(
            setup.self(),
            () -> owners,
            setup.executor(),
            setup.execution(),
            setup.clock(),
            pending,
            cleaning,
            new Host());
    batchAt = state.at();
    repair = new LogRepair(table, setup.store());
    detached = repair.visit(LogRepair.DETACHED, entry -> {});
    raft.holdDetached(detached);
    filler =
        new HoleFiller(
            table, setup, raft, self.narrow(), millis -> startTimer(Timeout.FILL_HOLES, millis));
    rebuild = new TableRebuild(repair, setup, self.narrow());
    snapshotSender = new SnapshotSender(table, setup, wake);
    snapshotReceiver =
        new SnapshotReceiver(
            range,
            setup.peers(),
            setup.clock(),
            setup.transfers(),
            self.narrow(),
            millis -> startTimer(Timeout.SNAPSHOT_CHUNK, millis));
    receivedEntries = setup.transfers().received().open(range);
  }

  /** Starts the Raft protocol, and notifies it of the owners that are currently unreachable. */
  void begin() {
    step(Fact.Signal.TICK);
    reportUnreachableVoters();
  }

  private void reportUnreachableVoters() {
    for (NodeId owner : setup.members().apply(range).all()) {
      if (!reachable.contains(owner)) {
        step(new Fact.PeerGone(owner));
      }
    }
  }

  /** Handles a command. Client requests are only queued here; {@link #advance} executes them. */
  void handle(Command command) {
    if (command instanceof Execute execute) {
      boolean isDamagedOnlyCopy = raft.isIncomplete() && voters.equals(Set.of(setup.self()));
      if (isDamagedOnlyCopy || filler.isStuck() && isLeader() && lacksSharedRows()) {
        String detail =
            "range "
                + range
                + " is damaged on all reachable owners; start any absent owner, restore a backup, or repair with accept-loss=true";
        execute.request().respond(new Outcome.QuorumNotMet(owners / 2 + 1, 0, detail));
      } else {
        execution.add(execute.request());
      }
    } else if (command instanceof RaftMessage received) {
      receive(received.from(), received.message());
    } else if (command == Resume.INSTANCE) {
      snapshotReceiver.resume();
      step(Fact.Signal.TICK);
    } else if (command instanceof Timeout timeout) {
      onTimeout(timeout);
    } else if (command instanceof FetchChanges fetch) {
      if (isLeader()) {
        checkLeadership(fetch, fetch.deadlineNanos());
      } else {
        // Refuse instead of waiting for an election. The node that serves the feed tries every
        // owner.
        RaftReplica.refuse(fetch);
      }
    } else if (command instanceof AwaitApplied await) {
      checkLeadership(await, await.deadlineNanos());
    } else if (command instanceof ReachabilityChanged changed) {
      onReachabilityChanged(changed.nodes());
    } else if (command instanceof LeaderSuspected suspicion) {
      if (raft.leader().filter(suspicion.leader()::equals).isPresent()) {
        suspected = suspicion.leader();
        step(Fact.Signal.LEADER_SILENT);
      }
    } else if (command instanceof RaftReplica.ReportProgress report) {
      report.replyTo().tell(ReplicaProgress.of(raft));
    } else if (command instanceof OwnersChanged changed) {
      reconfigure(changed.members());
    } else if (command == TransferLeadership.INSTANCE) {
      step(Fact.Signal.HAND_OVER);
    } else if (command == AcceptLoss.INSTANCE) {
      filler.acceptLoss();
      reportUnreachableVoters(); // The replica will wait for all other voters.
      step(Fact.Signal.LOSS_ACCEPTED);
    } else if (command instanceof RaftReplica.FetchRows fetch) {
      learnCommit(RaftFormat.readPosition(new Input(fetch.request().applied())));
      fetch.replyTo().tell(filler.read(fetch.request(), state.at()));
    } else if (command instanceof RaftReplica.RowsReceived received) {
      rebuild.take(received.response());
      learnCommit(filler.take(received.from(), received.response()));
    } else if (command instanceof FetchSnapshotChunk fetch) {
      snapshotSender.add(fetch, nowMillis());
      limitLog();
      events.applyCommitted();
    } else if (command instanceof SnapshotChunkReceived received) {
      snapshotReceiver.take(received.response());
    } else if (command instanceof StillWaiting waiting) {
      execution.onStillWaiting(waiting.confirmationId());
    } else {
      throw new IllegalArgumentException("an active replica does not handle " + command);
    }
  }

  /**
   * Lets two replicas reach the same entry even while the damage keeps their range from committing.
   */
  private void learnCommit(@Nullable Position at) {
    if (at != null) {
      step(new Fact.CommitLearned(at));
      events.applyCommitted();
    }
  }

  /** Returns whether holes keep the leader from executing any request, or from rebuilding. */
  private boolean lacksSharedRows() {
    Holes holes = setup.store().holes(table);
    return !holes.isEmpty()
        && (SHARED_ROWS.stream()
                .anyMatch(row -> holes.contains(row) && rows.unlessLost(row) == null)
            || committed.get(Layout.REBUILD) != null);
  }

  private void receive(NodeId from, Message message) {
    suspected = from.equals(suspected) ? null : suspected;
    if (isLeader()) {
      loader.received(from, message.body());
      if (snapshotSender.hasTransfers()) {
        snapshotSender.received(from, message.body(), committed.commitIndex(), nowMillis());
        limitLog();
      }
    }
    step(new Fact.Received(from, message));
    if (events.isInFlight() && publishedConfirmation != null) {
      publishedConfirmation
          .signOfLife(message)
          .ifPresent(sign -> send(List.of(new Effects.OutgoingMessage(from, sign))));
    }
  }

  private void onTimeout(Timeout timeout) {
    switch (timeout) {
      case RAFT_TICK -> {
        tickAtMillis = RaftProtocol.NEVER;
        step(Fact.Signal.TICK);
      }
      case APPLY_COMMITTED -> events.applyWithNextFsync();
      case SNAPSHOT_CHUNK -> snapshotReceiver.onTimeout();
      case SNAPSHOT_IDLE -> {
        snapshotSender.endIdle(nowMillis());
        limitLog();
        step(Fact.Signal.TICK);
      }
      case FILL_HOLES -> {
        step(Fact.Signal.TICK); // The log can be compacted between two pages.
        filler.onTimeout();
      }
      case GATHER_ENTRIES -> {
        if (rebuild.request()) {
          startTimer(timeout, HoleFiller.RETRY_MILLIS);
        }
      }
      case CLEANUP -> execution.clean();
      case RESUME_EXECUTION -> {} // Every command is followed by a call of advance.
      case LIVENESS_CHECK -> execution.onLivenessTimeout();
      default -> throw new IllegalArgumentException("an active replica has no timer " + timeout);
    }
  }

  /**
   * Notifies the Raft protocol of the owners that have become reachable or unreachable. The set of
   * voters is refreshed too, because the new cluster view may add owners or no longer contain a
   * former owner.
   */
  private void onReachabilityChanged(Set<NodeId> nodes) {
    Set<NodeId> before = reachable;
    reachable = nodes;
    Members members = setup.members().apply(range);
    reconfigure(members);
    for (NodeId owner : members.all()) {
      if (before.contains(owner) != nodes.contains(owner)) {
        step(nodes.contains(owner) ? new Fact.PeerBack(owner) : new Fact.PeerGone(owner));
      }
    }
    execution.onReachabilityChanged(before, nodes);
  }

  private void reconfigure(Members members) {
    if (members.epoch() >= raft.epoch()) {
      owners = members.owners().size();
      voters = members.all();
    }
    step(new Fact.Reconfigured(members));
  }

  /** Defers a command until a linearizable read has shown whether this node is the leader. */
  private void checkLeadership(Command command, long deadlineNanos) {
    awaitingLeadership.put(++lastLeadershipCheck, command);
    execution.add(
        new LeaderRequest(lastLeadershipCheck, null, ANY_READ, deadlineNanos, self.narrow()));
  }

  /**
   * Resumes or refuses a deferred command when the read of {@link #checkLeadership} has completed.
   */
  void leadershipChecked(PeerMessage.PeerResponse response) {
    Command command = awaitingLeadership.remove(response.id());
    boolean isConfirmed =
        response instanceof PeerMessage.Forwarded read && !(read.outcome() instanceof Outcome.Busy);
    if (isConfirmed && command instanceof AwaitApplied await) {
      // Record the Raft log's time now rather than when the reply is sent, because a later entry
      // may extend a TTL.
      long logMillis = clock.now(voters, committed).millis();
      barriers.add(new Barrier(committed.commitIndex(), logMillis, await.replyTo()));
      releaseBarriers();
      events.applyCommitted();
    } else if (isConfirmed && command instanceof FetchChanges fetch && isLeader()) {
      fetch.replyTo().tell(feedPage(fetch.request()));
    } else if (command != null) {
      RaftReplica.refuse(command);
    }
  }

  private PeerMessage.PeerResponse feedPage(RangeMessage.FetchChanges fetch) {
    try {
      return FeedPages.answer(fetch, committed);
    } catch (RuntimeException | Error e) {
      return new PeerMessage.Refused(
          fetch.id(), PeerMessage.Reason.INTERNAL_ERROR, RequestGuard.report(e));
    }
  }

  private void releaseBarriers() {
    while (!barriers.isEmpty() && barriers.peek().index() <= state.applied()) {
      Barrier barrier = barriers.remove();
      barrier.replyTo().tell(new Applied(barrier.logMillis()));
    }
  }

  private boolean isLeader() {
    return raft.leader().filter(setup.self()::equals).isPresent();
  }

  /**
   * Passes one input to the Raft state machine, and carries out the resulting effects: disk writes,
   * messages, commits and timers.
   */
  private void step(Fact fact) {
    Effects effects = raft.on(fact, nowMillis());
    // An outdated confirmation must be withdrawn before any node can learn of a newer term.
    Confirmation confirmation = raft.confirmation().orElse(null);
    if (!Objects.equals(confirmation, publishedConfirmation)) {
      publishedConfirmation = confirmation;
      setup.states().noteConfirmation(range, confirmation);
    }
    limitLog();
    if (!filler.isFetching()) {
      events.keepOnly(raft.log());
    }
    if (effects.write() != null) {
      events.add(effects.write());
    }
    send(effects.messages());
    loader.endInput(isLeader());
    setup.statistics().committed(effects.committed().size());
    effects.committed().forEach(this::onCommitted);
    effects.notifications().forEach(this::onAnswer);
    pending.respondIf(raft::isCommitted);
    setTick(effects.wakeAtMillis());
  }

  /** Tells the protocol which entries it should keep for followers that are behind. */
  private void limitLog() {
    long base = raft.log().base().index();
    long extra = snapshotSender.extraLogBytes();
    long counted = Math.max(0, raft.log().bytes() - extra);
    long allowed = setup.diskBudget().allow(range, counted, raft.isOwnerAway()) + extra;
    raft.keepAtMost(loader.damagedIndex() > base ? 0 : allowed);
    raft.keepAfter(snapshotSender.neededAfter(base));
  }

  /**
   * Sets the protocol's timer. An early tick is harmless, so the timer is never cancelled, and is
   * moved later only in large steps.
   */
  private void setTick(long atMillis) {
    boolean isMuchLater =
        atMillis != RaftProtocol.NEVER && atMillis - TICK_SLACK_MILLIS > tickAtMillis;
    if (atMillis < tickAtMillis || isMuchLater) {
      tickAtMillis = atMillis;
      startTimer(Timeout.RAFT_TICK, Math.max(0, tickAtMillis - nowMillis()));
    }
  }

  private void send(List<Effects.OutgoingMessage> messages) {
    Message last = null;
    byte[] encoded = null;
    for (Effects.OutgoingMessage outgoing : messages) {
      loader.sent(outgoing.to(), outgoing.message());
      // encode once if several followers get the same message
      if (!outgoing.message().equals(last)) {
        last = outgoing.message();
        encoded = RaftFormat.encode(last);
      }
      setup.peers().ask(outgoing.to(), new StrongMessage.RaftPayload(0, range, encoded), 0);
    }
  }

  private void onCommitted(Entry entry) {
    Invariant.check(
        entry.at().index() == committed.commitIndex() + 1,
        "entry %d would be applied after entry %d",
        entry.at().index(),
        committed.commitIndex());
    EntryEffects changes = entry.content() instanceof Change change ? change.effects() : null;
    committed.add(entry.at().index(), changes);
    if (changes != null) {
      clock.committed(changes.millis());
      if (setup.signals().isListenedTo()) {
        for (Key key : ChangeIndex.in(changes)) {
          setup.signals().changed(range, key);
        }
      }
    }
    execution.onCommitted(changes);
    pending.decided(entry.at(), raft.leader().orElse(null));
  }

  private void onAnswer(Effects.Notification answer) {
    NodeId leader = raft.leader().orElse(null);
    if (answer instanceof Effects.ReadConfirmed read) {
      pending.confirmed(read.number());
    } else if (answer instanceof Effects.ReadRejected read) {
      pending.unconfirmed(read.number(), leader);
    } else if (answer instanceof Effects.ProposalRejected proposal) {
      pending.rejected(proposal.at(), leader);
    } else if (answer instanceof Effects.ProposalUncertain) {
      pending.deposed(leader);
    } else if (answer instanceof Effects.OwnershipEnded) {
      pending.fail();
      snapshotReceiver.end();
      rebuild.close();
      repair.delete(LogRepair.DETACHED);
      events.discardObjects(true);
    } else if (answer instanceof Effects.RebuildTable wanted) {
      events.discardObjects(false);
      snapshotReceiver.end();
      events.applyCommitted();
      detached = wanted.at();
      rebuild.begin(wanted.at(), voters);
      onTimeout(Timeout.GATHER_ENTRIES);
    } else {
      rebuild.close();
      pending.fail();
      events.discardObjects(false);
      snapshotReceiver.begin(((Effects.FetchSnapshot) answer).leader());
    }
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(setup.clock().nanos());
  }

  private void startTimer(Timeout timeout, long millis) {
    timers.startSingleTimer(timeout, timeout, Duration.ofMillis(millis));
  }

  /**
   * Executes the waiting requests if this node leads, or redirects them.
   *
   * @return the events to persist now; null if there are none, or if a batch is in flight
   */
  @Nullable EventBatch advance() {
    passOverSlowDisks();
    yieldWhileDiskIsFullOrSlow();
    if (filler.advance(state.applied())) {
      committed.releaseScan();
      clock.committed(rows.lastMillis());
      execution.onRowsFilled();
    }
    Optional<Position> nextPosition = raft.nextProposalPosition();
    execution.cancelIfPositionLost(isLeader(), nextPosition.orElse(null));
    if (nextPosition.isPresent() && lacksSharedRows()) {
      nextPosition = Optional.empty();
    } else if (nextPosition.isPresent() && execution.needsRebuild(nextPosition.get(), committed)) {
      submit(execution.rebuild(nextPosition.get(), committed, clock.now(voters, committed)));
      nextPosition = Optional.empty();
    }
    while (execution.hasWork() && nextPosition.isPresent()) {
      execution.redirectExpired(setup.clock().nanos());
      if (execution.hasWork()) {
        Invariant.check(
            nextPosition.get().index() == committed.commitIndex() + 1,
            "entry %d would be computed from the state at entry %d",
            nextPosition.get().index(),
            committed.commitIndex());
        submit(execution.run(nextPosition.get(), committed, clock.now(voters, committed)));
      }
      nextPosition = raft.nextProposalPosition();
      if (execution.isBatchCut()) {
        self.tell(Timeout.RESUME_EXECUTION);
        break;
      }
    }
    submit(execution.review(committed));
    NodeId leader = raft.leader().orElse(null);
    if (!Objects.equals(leader, lastLeader)) {
      LOG.debug("range {} is led by {}", range, leader);
      lastLeader = leader;
    }
    if (leader != null && !leader.equals(setup.self()) && !leader.equals(suspected)) {
      execution.redirectAll(leader); // without a usable leader, the requests stay queued
    }
    if (execution.needsReview() && !timers.isTimerActive(Timeout.RESUME_EXECUTION)) {
      startTimer(Timeout.RESUME_EXECUTION, LeaderExecution.REVIEW_MILLIS);
    }
    serveSnapshots();
    EventBatch batch = nextBatch();
    recountReceivedEntries();
    if (setup.self().equals(leader)) {
      setup.statistics().leads(range, execution.open());
      // While no leader is known, the queued requests still count towards this node's statistics.
    } else if (leader != null) {
      setup.statistics().stoppedLeading(range);
    }
    // Holes hold up a change of owners, because the leaving owner may have the last intact copy. An
    // unreachable owner must remain removable.
    boolean hasHoles = !setup.store().holes(table).isEmpty();
    int settledEpoch =
        raft.canReconfigure() && (!hasHoles || raft.isOwnerAway()) ? raft.epoch() : 0;
    setup
        .states()
        .note(
            range,
            settledEpoch,
            raft.isBlockedByDataLoss() || filler.isStuck(),
            raft.isIncomplete() || hasHoles);
    return batch;
  }

  /** A leader's own proposal does not count, because it must not take the followers' memory. */
  private void recountReceivedEntries() {
    long change = (isLeader() ? 0 : raft.unwrittenBytes()) - receivedEntries.bytes();
    if (change != 0) {
      receivedEntries.adjust(change);
    }
  }

  /**
   * Follows the set of slow disks, and has the protocol contact each node that enters or leaves it.
   */
  private void passOverSlowDisks() {
    Set<NodeId> before = slowDisks;
    slowDisks = setup.peers().slowDisks();
    if (!slowDisks.equals(before)) {
      raft.passOver(slowDisks);
      for (NodeId voter : voters) {
        if (before.contains(voter) != slowDisks.contains(voter)
            && reachable.contains(voter)
            && raft.leader().isPresent()) {
          step(new Fact.PeerBack(voter));
        }
      }
    }
  }

  /**
   * Tries to transfer the leadership while the local disk is full or slow. The attempt is repeated
   * periodically, because the other owners may decline. A slow leader may never become idle.
   */
  private void yieldWhileDiskIsFullOrSlow() {
    boolean isSlow = slowDisks.contains(setup.self());
    if (isYielding != (isSlow || setup.diskBudget().isDiskFull())) {
      isYielding = !isYielding;
      handOverAtMillis = isSlow ? nowMillis() + HAND_OVER_MILLIS : handOverAtMillis;
      step(isYielding ? Fact.Signal.HAND_OVER : Fact.Signal.MAY_LEAD);
    } else if (isYielding
        && (isSlow ? isLeader() : raft.nextProposalPosition().isPresent())
        && nowMillis() >= handOverAtMillis) {
      handOverAtMillis = nowMillis() + HAND_OVER_MILLIS;
      step(Fact.Signal.HAND_OVER);
    }
  }

  private void submit(LeaderExecution.@Nullable Step executed) {
    if (executed instanceof LeaderExecution.ProposeEntry write) {
      step(new Fact.Propose(write.at(), new Change(write.effects())));
    } else if (executed instanceof LeaderExecution.ConfirmLeadership read) {
      step(new Fact.Read(read.read()));
    }
  }

  /**
   * Returns the next batch of events to persist, or null. Committed entries are applied, and the
   * log is compacted, with the next disk write, or by themselves after a delay.
   */
  private @Nullable EventBatch nextBatch() {
    if (events.isInFlight()) {
      return null;
    }
    if (loader.isApplyUrgent()) {
      events.applyCommitted();
    }
    EventBatch batch =
        events.next(state, committed.commitIndex(), snapshotReceiver.part(), raft.promises());
    Position rebuilt = batch == null ? rebuild.finish(state.at()) : null;
    if (rebuilt != null) {
      snapshotReceiver.keepOwnRows(rebuilt);
      return nextBatch();
    } else if (batch != null) {
      batchAt = raft.applied();
      loader.batchStarted();
      timers.cancel(Timeout.APPLY_COMMITTED);
    } else if ((committed.commitIndex() > state.applied() || events.isCompactionDue(state))
        && !timers.isTimerActive(Timeout.APPLY_COMMITTED)) {
      startTimer(Timeout.APPLY_COMMITTED, APPLY_DELAY_MILLIS);
    }
    committed.releaseScan();
    return batch;
  }

  /**
   * Serves snapshot chunks. A snapshot is taken between two writes to the table. An incomplete
   * table is never served. For example, the new owner D requests a snapshot from the leader A, but
   * A has since stopped owning the range and is deleting its rows. D would mistake the remaining
   * rows for the whole range.
   */
  private void serveSnapshots() {
    if (!raft.hasIntactStateMachine() || !setup.store().holes(table).isEmpty()) {
      snapshotSender.refuseAll();
    } else if (snapshotSender.isAsked()) {
      Position at = events.isInFlight() ? null : raft.snapshotAt(state.applied()).orElse(null);
      snapshotSender.answer(at, nowMillis());
      limitLog();
    }
    if (snapshotSender.hasTransfers() && !timers.isTimerActive(Timeout.SNAPSHOT_IDLE)) {
      startTimer(Timeout.SNAPSHOT_IDLE, SnapshotSender.IDLE_MILLIS / 4);
    }
  }

  /** Returns the position of the last entry that the batch in flight applies. */
  Position batchAt() {
    return batchAt;
  }

  /**
   * Returns the cached effects of a committed entry that has not been applied to the table yet, or
   * null.
   */
  @Nullable EntryEffects cachedEffects(long index) {
    return committed.effects(index);
  }

  /**
   * Continues after the batch in flight has been written to the journal and the table.
   *
   * @return false if the replica must restart. That happens if the batch installed the last chunk
   *     of a snapshot whose transfer was abandoned meanwhile, because the Raft log in memory then
   *     no longer matches the table
   */
  boolean written(State next) {
    state = next;
    PendingEvents.InFlight written = events.written();
    if (snapshotReceiver.hasGivenUpLast(written.part())) {
      return false;
    }
    committed.stored(state.applied());
    loader.batchWritten();
    releaseBarriers();
    if (written.part() != null && snapshotReceiver.isCompleteWith(written.part())) {
      Position at = written.part().at();
      clock.committed(rows.lastMillis());
      committed = new CommittedRows(new StoredRows(table, setup.store()), at.index());
      step(new Fact.SnapshotInstalled(at));
    }
    boolean isSuperseded = detached.index() > 0 && state.at().compareTo(detached) >= 0;
    if (isSuperseded && raft.leader().isPresent() && setup.store().holes(table).isEmpty()) {
      repair.delete(LogRepair.DETACHED);
      detached = Position.START;
    }
    if (written.write() != null) {
      setup.lost().noted(range);
      step(new Fact.Persisted(written.write().number()));
    }
    return true;
  }

  /**
   * Fails or redirects every pending request, because the replica is stopping. The other owners may
   * still commit an entry that this replica has proposed.
   */
  void close() {
    setup.states().noteConfirmation(range, null);
    pending.fail();
    execution.fail();
    awaitingLeadership.values().forEach(RaftReplica::refuse);
    barriers.forEach(barrier -> barrier.replyTo().tell(NotLeader.INSTANCE));
    setup.statistics().stoppedLeading(range);
    setup.diskBudget().release(range);
    loader.close();
    filler.close();
    rebuild.close();
    receivedEntries.release();
    committed.releaseScan();
    snapshotSender.close();
    snapshotReceiver.end();
  }

  private final class Host implements LeaderExecution.Host {
    @Override
    public boolean isDiskFull() {
      return setup.diskBudget().isDiskFull();
    }

    @Override
    public boolean isConfirmed(LeaderRequest request) {
      return request.confirmation() != null
          && raft.isConfirmedBy(request.from(), request.confirmation());
    }

    @Override
    public long nextFeedStart() {
      return setup.starts().next(range);
    }

    @Override
    public long nextWriterId() {
      return setup.starts().nextWriter();
    }

    @Override
    public void executed(int requests) {
      setup.statistics().executed(requests);
    }

    @Override
    public void startLivenessTimer(long millis) {
      startTimer(Timeout.LIVENESS_CHECK, millis);
    }

    @Override
    public void lost(Key key) {
      LOG.warn("range {}: the key {} is lost", range, key);
    }

    @Override
    public void wake() {
      self.tell(Timeout.RESUME_EXECUTION);
    }

    @Override
    public long openConfirmation() {
      return setup.peers().open(self, (from, reply) -> new StillWaiting(reply.id()));
    }

    @Override
    public void closeConfirmation(long id) {
      setup.peers().close(id);
    }
  }
}
