package aitta.server.strong.replica;

import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Effects;
import aitta.core.raft.Entry;
import aitta.core.raft.Fact;
import aitta.core.raft.Members;
import aitta.core.raft.Position;
import aitta.core.raft.RaftProtocol;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Layout;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.persistence.RequestGuard;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.CleanupScheduler;
import aitta.server.strong.execution.EntryClock;
import aitta.server.strong.execution.LeaderExecution;
import aitta.server.strong.execution.LeaderRequest;
import aitta.server.strong.execution.PendingResponses;
import aitta.server.strong.replica.RaftReplica.Applied;
import aitta.server.strong.replica.RaftReplica.AwaitApplied;
import aitta.server.strong.replica.RaftReplica.AwaitResponse;
import aitta.server.strong.replica.RaftReplica.Command;
import aitta.server.strong.replica.RaftReplica.FetchChanges;
import aitta.server.strong.replica.RaftReplica.LeaderSuspected;
import aitta.server.strong.replica.RaftReplica.NotLeader;
import aitta.server.strong.replica.RaftReplica.StillWaiting;
import aitta.server.strong.replica.RaftReplica.Timeout;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.CommittedRows;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.StoredRows;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.TimerScheduler;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients' side of a Raft replica. On the leader, it has {@link LeaderExecution} run the
 * waiting requests against the committed rows, proposes the result, and responds once that is
 * committed. On a follower, it redirects the requests. Confined to the replica's actor.
 */
final class ClientRequests implements LeaderExecution.Host {
  private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

  /** The rows without which the leader can execute no request. */
  private static final List<byte[]> SHARED_ROWS =
      List.of(RaftTable.MILLIS, Layout.REBUILD, Layout.LOG_TIME, Layout.PLACES, Layout.NEXT_CHANGE);

  /** A dummy read that only serves to have a majority confirm the leadership. */
  private static final Request ANY_READ =
      new Request.Read(
          Key.confidential("any", Key.utf8("any")), ConsistencyLevel.ONE, false, Duration.ZERO);

  /**
   * An {@link AwaitApplied} request that completes once the entry at {@code index} has been applied
   * to the table.
   */
  private record Barrier(long index, long logMillis, ActorRef<AwaitResponse> replyTo) {}

  private final TableId table;
  private final RaftSetup setup;
  private final RaftProtocol raft;
  private final Consumer<Fact> step; // passes an input to the protocol, and carries out its effects
  private final ActorRef<Object> self;
  private final TimerScheduler timers;
  private final RaftTable rows;
  private final EntryClock clock;
  private final PendingResponses pending;
  private final LeaderExecution execution;
  // keyed by the id of the leadership check
  private final Map<Long, Command> awaitingLeadership = new HashMap<>();
  private final Deque<Barrier> barriers = new ArrayDeque<>(); // ordered by index

  private CommittedRows committed;
  private volatile int owners; // in the newest epoch; also read by long-running requests
  private Set<NodeId> voters = Set.of(); // in the newest epoch; their clocks determine the log time
  // a leader that has sent nothing since it was suspected of failure
  private @Nullable NodeId suspected;
  private @Nullable NodeId lastLeader;
  private long lastLeadershipCheck;

  ClientRequests(
      TableId table,
      RaftSetup setup,
      RaftProtocol raft,
      Consumer<Fact> step,
      ActorRef<Object> self,
      TimerScheduler timers) {
    this.table = table;
    this.setup = setup;
    this.raft = raft;
    this.step = step;
    this.self = self;
    this.timers = timers;
    rows = new RaftTable(table, setup.store());
    committed = new CommittedRows(new StoredRows(table, setup.store()), raft.applied().index());
    clock = new EntryClock(setup.clock(), setup.peers().clusterClock());
    clock.committed(rows.lastMillis());
    setMembers(raft.members());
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
            setup.statistics().blockedCommands(table.range()),
            this);
  }

  /** Queues a request for {@link #advance}, unless damage makes the whole range unavailable. */
  void add(LeaderRequest request, boolean hasLastingHoles) {
    boolean isDamagedOnlyCopy = raft.isIncomplete() && voters.equals(Set.of(setup.self()));
    if (isDamagedOnlyCopy || hasLastingHoles && raft.isLeader() && lacksSharedRows()) {
      String detail =
          "range "
              + table.range()
              + " is damaged on all reachable owners; start any absent owner, restore a backup, or repair with accept-loss=true";
      request.respond(new Outcome.QuorumNotMet(owners / 2 + 1, 0, detail));
    } else {
      execution.add(request);
    }
  }

  /** Executes the waiting requests if this node leads, or redirects them. */
  void advance() {
    Optional<Position> nextPosition = raft.nextProposalPosition();
    execution.cancelIfPositionLost(raft.isLeader(), nextPosition.orElse(null));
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
      LOG.debug("range {} is led by {}", table.range(), leader);
      lastLeader = leader;
    }
    if (leader != null && !leader.equals(setup.self()) && !leader.equals(suspected)) {
      execution.redirectAll(leader); // without a usable leader, the requests stay queued
    }
    if (execution.needsReview() && !timers.isTimerActive(Timeout.RESUME_EXECUTION)) {
      startTimer(Timeout.RESUME_EXECUTION, LeaderExecution.REVIEW_MILLIS);
    }
    if (setup.self().equals(leader)) {
      setup.statistics().leads(table.range(), execution.open(), execution.deferredTenants());
    } else if (leader == null) {
      setup.statistics().lostLeader(table.range());
    } else {
      setup.statistics().stoppedLeading(table.range());
    }
  }

  private void submit(LeaderExecution.@Nullable Step executed) {
    switch (executed) {
      case LeaderExecution.ProposeEntry write ->
          step.accept(new Fact.Propose(write.at(), new Change(write.effects())));
      case LeaderExecution.ConfirmLeadership read -> step.accept(new Fact.Read(read.read()));
      case null -> {}
    }
  }

  void onCommitted(Entry entry) {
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
          setup.signals().changed(table.range(), key);
        }
      }
    }
    execution.onCommitted(changes);
    pending.decided(entry.at(), raft.leader().orElse(null));
  }

  void respondToCommitted() {
    pending.respondIf(raft::isCommitted);
  }

  void onNotification(Effects.Notification notification) {
    NodeId leader = raft.leader().orElse(null);
    switch (notification) {
      case Effects.ReadConfirmed read -> pending.confirmed(read.number());
      case Effects.ReadRejected read -> pending.unconfirmed(read.number(), leader);
      case Effects.ProposalRejected proposal -> pending.rejected(proposal.at(), leader);
      case Effects.ProposalUncertain _ -> pending.deposed(leader);
      case Effects.FetchSnapshot _, Effects.OwnershipEnded _ ->
          pending.fail(); // The table is about to be replaced or deleted.
      case Effects.RebuildTable _, Effects.RollbackDetected _ -> {}
    }
  }

  /** Handles the commands and timers that concern only clients. */
  void handle(Command command) {
    if (command instanceof FetchChanges fetch) {
      if (raft.isLeader()) {
        checkLeadership(fetch, fetch.deadlineNanos());
      } else {
        // Refuse instead of waiting for an election. The node that serves the feed tries every
        // owner.
        RaftReplica.refuse(fetch);
      }
    } else if (command instanceof AwaitApplied await) {
      checkLeadership(await, await.deadlineNanos());
    } else if (command instanceof LeaderSuspected suspicion) {
      suspectIfLeader(suspicion.leader());
    } else if (command instanceof StillWaiting waiting) {
      execution.onStillWaiting(waiting.confirmationId());
    } else if (command == Timeout.CLEANUP) {
      execution.clean();
    } else if (command == Timeout.LIVENESS_CHECK) {
      execution.onLivenessTimeout();
    } else if (command != Timeout.RESUME_EXECUTION) { // A call of advance follows every command.
      throw Invariant.unexpectedType(Command.class, command);
    }
  }

  /** Defers a command until a linearizable read has shown whether this node is the leader. */
  private void checkLeadership(Command command, long deadlineNanos) {
    awaitingLeadership.put(++lastLeadershipCheck, command);
    execution.add(
        new LeaderRequest(lastLeadershipCheck, null, ANY_READ, deadlineNanos, self.narrow()));
  }

  /**
   * Resumes or refuses a deferred command when the read of {@link #checkLeadership} has completed.
   *
   * @return whether the command now waits for {@link #releaseBarriers}
   */
  boolean leadershipChecked(PeerMessage.PeerResponse response) {
    Command command = awaitingLeadership.remove(response.id());
    boolean isConfirmed =
        response instanceof PeerMessage.Forwarded read && !(read.outcome() instanceof Outcome.Busy);
    if (isConfirmed && command instanceof AwaitApplied await) {
      // Record the Raft log's time now rather than when the reply is sent, because a later entry
      // may extend a TTL.
      long logMillis = clock.now(voters, committed).millis();
      barriers.add(new Barrier(committed.commitIndex(), logMillis, await.replyTo()));
      return true;
    } else if (isConfirmed && command instanceof FetchChanges fetch && raft.isLeader()) {
      fetch.replyTo().tell(feedPage(fetch.request()));
    } else if (command != null) {
      RaftReplica.refuse(command);
    }
    return false;
  }

  private PeerMessage.PeerResponse feedPage(RangeMessage.FetchChanges fetch) {
    try {
      return FeedPages.answer(fetch, committed);
    } catch (RuntimeException | Error e) {
      return new PeerMessage.Refused(
          fetch.id(), PeerMessage.Reason.INTERNAL_ERROR, RequestGuard.report(e));
    }
  }

  void releaseBarriers(long applied) {
    while (!barriers.isEmpty() && barriers.peek().index() <= applied) {
      Barrier barrier = barriers.remove();
      barrier.replyTo().tell(new Applied(barrier.logMillis()));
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

  CommittedRows committed() {
    return committed;
  }

  void setMembers(Members members) {
    owners = members.owners().size();
    voters = members.all();
  }

  /**
   * Pings the node if it is the leader, and holds all requests until it responds or is replaced.
   */
  void suspectIfLeader(NodeId node) {
    if (raft.leader().filter(node::equals).isPresent()) {
      suspected = node;
      step.accept(Fact.Signal.LEADER_SILENT);
    }
  }

  void heardFrom(NodeId node) {
    suspected = node.equals(suspected) ? null : suspected;
  }

  void onReachabilityChanged(Set<NodeId> before, Set<NodeId> now) {
    execution.onReachabilityChanged(before, now);
  }

  void onRowsFilled() {
    committed.releaseScan();
    clock.committed(rows.lastMillis());
    execution.onRowsFilled();
  }

  void onSnapshotInstalled(Position at) {
    clock.committed(rows.lastMillis());
    committed = new CommittedRows(new StoredRows(table, setup.store()), at.index());
  }

  void close() {
    pending.fail();
    execution.fail();
    awaitingLeadership.values().forEach(RaftReplica::refuse);
    barriers.forEach(barrier -> barrier.replyTo().tell(NotLeader.INSTANCE));
    setup.statistics().stoppedLeading(table.range());
    committed.releaseScan();
  }

  private void startTimer(Timeout timeout, long millis) {
    timers.startSingleTimer(timeout, timeout, Duration.ofMillis(millis));
  }

  @Override
  public boolean isDiskFull() {
    return setup.diskBudget().isDiskFull();
  }

  @Override
  public boolean isConfirmed(LeaderRequest request) {
    return request.confirmation() != null
        && request.from() != null
        && raft.isConfirmedBy(request.from(), request.confirmation());
  }

  @Override
  public long nextFeedStart() {
    return setup.starts().next(table.range());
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
  public void refusedOverShare() {
    setup.statistics().refusedOverShare();
  }

  @Override
  public void startLivenessTimer(long millis) {
    startTimer(Timeout.LIVENESS_CHECK, millis);
  }

  @Override
  public void lost(Key key) {
    LOG.warn("range {}: the key {} is lost", table.range(), key);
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
