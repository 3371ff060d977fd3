package aitta.server.strong.execution;

import aitta.core.fairness.ExecutionQueue;
import aitta.core.fairness.LongRunPacer;
import aitta.core.fairness.ShareStatistics;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.IndexRebuild;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.LogTime;
import aitta.core.strong.row.RerunError;
import aitta.core.strong.row.Transaction;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.strong.execution.PendingResponses.PendingResponse;
import aitta.server.strong.table.CommittedRows;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Permit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes client requests on the leader of a range. Queued requests run serially, and each sees
 * the changes of the earlier ones. The responses of a batch are sent together: after the entry with
 * its changes is committed or, if nothing changed, after a majority has confirmed the leadership. A
 * forwarded read may bring that confirmation with it.
 *
 * <p>A request that needs too much time or memory is rolled back and becomes a {@link
 * LongRunningRequest}. Such requests take turns with the other requests of the range. While the
 * range makes progress, the senders of delayed requests get {@link ProgressReports}.
 *
 * <p>Tenants share the range by execution time. An {@link ExecutionQueue} orders their requests,
 * and a {@link LongRunPacer} defers their long-running ones.
 */
public final class LeaderExecution {
  /** Maximum number of requests in one batch. */
  private static final int MAX_BATCH_REQUESTS = 4_096;

  /**
   * Time after which a batch admits no further requests. The replica then handles its other
   * messages.
   */
  private static final long MAX_BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Interval at which {@link #review} must be called while {@link #needsReview} holds. */
  public static final long REVIEW_MILLIS = 50;

  /** The slowest replication of a large entry that still counts as progress. */
  private static final long SLOWEST_NANOS_PER_BYTE = 4_000;

  /** The size in bytes from which a message takes the channel for large messages. */
  private static final int BULK_BYTES = 128 << 10;

  /**
   * A queued request is refused this long before its deadline, so that the refusal reaches the
   * sender in time.
   */
  private static final long RESPONSE_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  /** Interval at which late requests are removed from the queue while none can be executed. */
  private static final long SWEEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Outcome BUSY =
      new Outcome.Busy(
          "the leader of this key's range was busy with long-running or large requests until the"
              + " timeout");

  private static final Outcome OVER_SHARE =
      new Outcome.Overloaded(
          "this tenant's long-running requests have used up its share of a key range that other"
              + " tenants use too; send fewer or shorter ones");

  /** The Raft operation that must succeed before the responses of a batch can be sent. */
  public sealed interface Step {}

  /** The batch has changes, which must be proposed as the entry at position {@code at}. */
  public record ProposeEntry(Position at, EntryEffects effects) implements Step {}

  /** The batch changed nothing, so a majority only has to confirm the leadership. */
  public record ConfirmLeadership(long read) implements Step {}

  /** The services that {@link LeaderExecution} needs from the Raft replica that runs it. */
  public interface Host {
    /** Returns whether the local disk is full. May be called on any thread. */
    boolean isDiskFull();

    /**
     * Returns whether the sender of a read has already confirmed this leader, and forms a majority
     * with it.
     */
    boolean isConfirmed(LeaderRequest request);

    /**
     * Returns a new id for a Raft term in which this node leads. Change feed cursors contain this
     * id, so that a rollback can be detected.
     */
    long nextFeedStart();

    /** Returns a new writer id for the versions that this node creates in a term. */
    long nextWriterId();

    void executed(int requests);

    /** Counts a request that has timed out because its tenant had used up its share. */
    void refusedOverShare();

    /** Reports an object that is gone after an operator has accepted a loss. */
    void lost(Key key);

    /**
     * Schedules a call of {@link LeaderExecution#onLivenessTimeout} after a delay, replacing any
     * earlier timer.
     */
    void startLivenessTimer(long millis);

    /** Makes the replica look for work. May be called on any thread. */
    void wake();

    /** Allocates a request id whose response leads to {@link LeaderExecution#onStillWaiting}. */
    long openConfirmation();

    void closeConfirmation(long id);
  }

  private record Refusal(LeaderRequest request, Outcome outcome) {}

  private final NodeId self;
  private final RequestExecutor executor;
  private final PendingResponses pending;
  private final AllOrNothing allOrNothing;
  private final AtMostOnce once;
  private final CleanupScheduler cleaning;
  private final BlockedClientQueue blockedClients;
  private final ExecutionResources resources;
  private final ProgressReports reports;
  private final NodeClock clock;
  private final Host host;
  private final ExecutionQueue<LeaderRequest> waiting = new ExecutionQueue<>(LeaderRequest::tenant);
  // Blocking requests that wait while the leader checks whether a blocked client's node is alive.
  // They must not overtake that client.
  private final Deque<LeaderRequest> held = new ArrayDeque<>();
  // The requests that wait to run on a worker thread. Only each tenant's first queues for
  // resources.
  private final ExecutionQueue<LongRunningRequest> slow =
      new ExecutionQueue<>(LongRunningRequest::tenant);
  private final LongRunPacer pacer = new LongRunPacer();
  private @Nullable LongRunningRequest
      longRunning; // the request running on its own thread, or null
  private long longRunNanos; // when that request began
  private int turns; // the queued requests that go before the next long-running one
  private boolean isBatchCut; // whether the last batch ended because its time was up
  private long reviewedAtNanos;
  private long reviewedBatches; // the completed batches at the last review
  private long replicatingUntilNanos; // until when the proposed entry counts as progress
  private long termOfChanges; // the last term in which this node proposed a change
  private long sweptAtNanos; // when late requests were last removed
  private long termOfRebuild = -1; // the term in which the need for a rebuild was last checked
  private @Nullable IndexRebuild rebuild; // null unless one is running
  private long termOfWriter = -1;
  private long writer; // writer id for the versions that this node creates in termOfWriter

  /**
   * Creates the execution for one range.
   *
   * @param n returns the current number of owners of the range; may be called on any thread
   * @param pending holds the responses until they are safe to send
   */
  public LeaderExecution(
      NodeId self,
      IntSupplier n,
      RequestExecutor executor,
      ExecutionResources resources,
      NodeClock clock,
      PendingResponses pending,
      CleanupScheduler cleaning,
      ShareStatistics blockedCommands,
      Host host) {
    this.self = self;
    this.executor = executor;
    this.clock = clock;
    this.pending = pending;
    this.cleaning = cleaning;
    this.host = host;
    this.resources = resources;
    this.reports = new ProgressReports(clock, host);
    this.sweptAtNanos = clock.nanos();
    this.reviewedAtNanos = sweptAtNanos;
    this.replicatingUntilNanos = sweptAtNanos;
    this.allOrNothing = new AllOrNothing(n, host::isDiskFull);
    this.once = new AtMostOnce(executor, n, allOrNothing);
    this.blockedClients =
        new BlockedClientQueue(
            self,
            (request, objects) -> executor.run(request, objects, n.getAsInt()),
            allOrNothing,
            clock,
            host::startLivenessTimer,
            blockedCommands);
  }

  /**
   * Queues a request. Without a leader nothing drains the queue, so late requests are removed here.
   */
  public void add(LeaderRequest request) {
    long nowNanos = clock.nanos();
    pacer.arrived(request.tenant(), nowNanos);
    if (nowNanos - sweptAtNanos >= SWEEP_INTERVAL_NANOS) {
      redirectExpired(nowNanos);
    }
    if (request.request() instanceof Request.RunCommands run
        && run.commands().length >= BULK_BYTES
        && request.isLate(nowNanos + ProgressReports.INTERVAL_NANOS)) {
      reports.suspend(request);
    } else if (longRunning == null || !respondDuringLongRun(request)) {
      waiting.add(request);
    }
    if (request.from() != null) {
      blockedClients.heard(request);
    }
    resumeHeld();
  }

  /** Responds at once to a request such as {@code SCRIPT KILL}, and returns whether it was one. */
  private boolean respondDuringLongRun(LeaderRequest request) {
    Outcome outcome =
        executor.respondDuring(
            Objects.requireNonNull(longRunning).request().request(),
            longRunning.meter(),
            request.request());
    if (outcome != null) {
      request.respond(outcome);
    }
    return outcome != null;
  }

  /** Handles the confirmation of a progress report: the request's sender is still waiting. */
  public void onStillWaiting(long confirmationId) {
    LeaderRequest resumed = reports.confirmed(confirmationId);
    if (resumed != null) {
      waiting.add(resumed);
    }
  }

  /** Handles a change in the set of reachable nodes. */
  public void onReachabilityChanged(Set<NodeId> before, Set<NodeId> now) {
    blockedClients.onReachabilityChanged(before, now);
  }

  /**
   * Drops the blocked clients of the nodes that did not respond to the liveness check in time, and
   * resumes the blocking requests that waited for the check.
   */
  public void onLivenessTimeout() {
    blockedClients.onLivenessTimeout();
    resumeHeld();
  }

  /**
   * Delays a blocking request while the leader checks whether the node of an earlier blocked client
   * is alive, so that the request does not overtake that client.
   *
   * <p>A request from the node that is being checked is not delayed. Instead, the node is asked to
   * resend the request, because the resent message proves that the node is alive.
   */
  private void hold(LeaderRequest request) {
    // A request with id 0 is never resent, so it must be held.
    if (request.id() != 0 && blockedClients.isBeingProbed(request.from())) {
      request.redirect(self);
    } else {
      held.add(request);
    }
  }

  private void resumeHeld() {
    while (!held.isEmpty() && !blockedClients.isHeld()) {
      waiting.addFirst(held.removeLast());
    }
  }

  /** Returns whether {@link #run} has work to do. */
  public boolean hasWork() {
    return longRunning != null
        ? longRunning.hasEnded()
        : !waiting.isEmpty() || cleaning.isDue() || blockedClients.isReady() || nextSlow() != null;
  }

  /** Returns the long-running request that may begin now, or null. */
  private @Nullable LongRunningRequest nextSlow() {
    if (!slow.isEmpty() && (turns == 0 || waiting.isEmpty())) {
      for (LongRunningRequest first : slow.heads()) {
        if (!isDeferred(first) && first.acquire()) {
          return first;
        }
      }
    }
    return null;
  }

  /** A request that has queued for resources is not deferred, because it would keep them idle. */
  private boolean isDeferred(LongRunningRequest request) {
    return !request.isQueued() && pacer.isDeferred(request.tenant(), clock.nanos());
  }

  /** Returns the number of tenants whose next long-running request waits because of their share. */
  public int deferredTenants() {
    return slow.isEmpty() ? 0 : (int) slow.heads().stream().filter(this::isDeferred).count();
  }

  /** Returns whether the last batch took so long that the replica should handle its messages. */
  public boolean isBatchCut() {
    return isBatchCut;
  }

  /**
   * Returns whether requests may be delayed while nothing wakes the replica. Otherwise no timer is
   * needed for {@link #review}.
   */
  public boolean needsReview() {
    return longRunning != null
        || !slow.isEmpty()
        || !reports.isEmpty()
        || pending.isUncertain()
        || isReplicatingLargeEntry();
  }

  private boolean isReplicatingLargeEntry() {
    return pending.isReplicating() && clock.nanos() - replicatingUntilNanos < 0;
  }

  /**
   * Looks after delayed requests if the range is making progress: reports that progress, and
   * refuses the queued requests that are about to time out. A leader that is stuck stays silent, so
   * that the senders suspect it. This method does nothing if it was called very recently.
   *
   * @return the leadership confirmation to perform, or null if no request was refused
   */
  public @Nullable Step review(CommittedRows rows) {
    long nowNanos = clock.nanos();
    if (nowNanos - reviewedAtNanos < TimeUnit.MILLISECONDS.toNanos(REVIEW_MILLIS) / 2) {
      return null;
    }
    boolean isBlocked = longRunning != null || isReplicatingLargeEntry();
    boolean isProgressing =
        isBlocked
            || pending.completed() != reviewedBatches
            || !slow.isEmpty() && pending.count() == 0;
    reviewedAtNanos = nowNanos;
    reviewedBatches = pending.completed();
    reports.expire(nowNanos);
    long soonNanos = nowNanos + RESPONSE_MARGIN_NANOS;
    pending.giveUpIf(request -> request.isLate(soonNanos), null);
    if (!isProgressing) {
      redirectSlowIf(request -> request.isLate(nowNanos), null);
      return null;
    }
    List<Refusal> late = new ArrayList<>();
    Predicate<LeaderRequest> hasWaitedTooLong =
        request ->
            request.isLate(soonNanos)
                && (isBlocked || request.waitedNanos(nowNanos) >= RESPONSE_MARGIN_NANOS);
    waiting.removeIf(hasWaitedTooLong).forEach(request -> late.add(new Refusal(request, BUSY)));
    for (LeaderRequest request : removeSlowIf(one -> one.isLate(soonNanos))) {
      boolean isOverShare = pacer.isDeferred(request.tenant(), nowNanos);
      late.add(new Refusal(request, isOverShare ? OVER_SHARE : BUSY));
      if (isOverShare) {
        host.refusedOverShare();
      }
    }

    Consumer<LeaderRequest> report = request -> reports.reportIfDue(request, nowNanos);
    waiting.forEach(report);
    slow.forEach(one -> report.accept(one.request()));
    pending.forEach(report);
    if (longRunning != null) {
      report.accept(longRunning.request());
    }
    return late.isEmpty() ? null : refuse(late, rows);
  }

  /**
   * Refuses requests that have not been executed here. A retried request may have been executed by
   * an earlier leader, and then gets the stored reply. A newer leader might have executed it too,
   * so the responses are sent only after a majority has confirmed that this node still leads.
   */
  private Step refuse(List<Refusal> late, CommittedRows rows) {
    ObjectStore objects = new ObjectStore(new Transaction(rows, 0, 0));
    List<PendingResponse> answers = new ArrayList<>();
    for (Refusal refusal : late) {
      LeaderRequest request = refusal.request();
      Outcome known = once.known(request.request(), objects);
      answers.add(answer(request, known == null ? refusal.outcome() : known, objects));
    }
    return new ConfirmLeadership(pending.holdUntilConfirmed(answers, null));
  }

  private List<LeaderRequest> removeSlowIf(Predicate<LeaderRequest> condition) {
    List<LongRunningRequest> removed = slow.removeIf(one -> condition.test(one.request()));
    removed.forEach(LongRunningRequest::stop);
    return removed.stream().map(LongRunningRequest::request).toList();
  }

  private void redirectSlowIf(Predicate<LeaderRequest> condition, @Nullable NodeId leader) {
    if (!slow.isEmpty()) {
      removeSlowIf(condition).forEach(request -> request.redirect(leader));
    }
  }

  /**
   * Cancels and redirects the long-running request if this node has lost the leadership, or if
   * another entry now occupies the Raft log position that was reserved for the request. In both
   * cases, other entries may have changed the data that the request has read.
   *
   * @param position the Raft log position of the next proposal, or null if no proposal can be made
   *     now
   */
  public void cancelIfPositionLost(boolean leads, @Nullable Position position) {
    if (!leads) {
      redirectSlowIf(request -> true, null);
    }
    if (longRunning != null
        && (!leads || position != null && !position.equals(longRunning.position()))) {
      longRunning.stop();
      longRunning.request().redirect(null);
      longRunning = null;
    }
  }

  /** Returns the number of requests that have not received a response yet. */
  public int open() {
    int open = waiting.size() + held.size() + slow.size() + pending.count();
    return longRunning == null ? open : open + 1;
  }

  /**
   * Redirects the requests whose deadlines have passed. Usually their senders have already given
   * up. After this node's clock has stalled, however, a new request can wrongly appear expired. A
   * redirect makes the sender retry, whereas dropping the request would make it time out.
   */
  public void redirectExpired(long nowNanos) {
    sweptAtNanos = nowNanos;
    redirectSlowIf(request -> request.isLate(nowNanos), null);
    Predicate<LeaderRequest> redirectIfLate =
        request -> {
          boolean isLate = request.isLate(nowNanos);
          if (isLate) {
            request.redirect(null);
          }
          return isLate;
        };
    waiting.removeIf(redirectIfLate);
    held.removeIf(redirectIfLate);
  }

  /**
   * Executes as many queued requests as fit into one Raft entry. Expired objects are deleted either
   * together with other changes or in a separate entry, so that cleanup never makes a read-only
   * batch wait for the disk.
   *
   * <p>The caller fixes {@code position} first and then calls {@link #redirectExpired}. A pause
   * after that check is harmless: the entry can be committed only at this position, which precedes
   * that of every request that begins later.
   *
   * @param position the Raft log position of the entry, if an entry is needed
   * @param rows the state after all earlier entries
   * @param now the time of the entry
   * @return the Raft operation to perform, or null if there is none
   */
  public @Nullable Step run(Position position, CommittedRows rows, LogTime now) {
    if (position.term() != termOfWriter) {
      termOfWriter = position.term();
      writer = host.nextWriterId();
    }
    isBatchCut = false;
    if (longRunning != null) {
      return longRunning.hasEnded() ? endLongRun(position) : null;
    }
    LongRunningRequest next = nextSlow();
    if (next != null) {
      beginLongRun(next, position, rows, now);
      return null;
    }
    Permit memory = resources.memory().newPermit();
    try {
      Transaction entry =
          new Transaction(
              rows, position.index(), now.millis(), writer, resources.briefMeter(memory));
      entry.setOffset(now.offsetMillis());
      ObjectStore objects = new ObjectStore(entry);
      return end(position, objects, runWaiting(objects), memory);
    } catch (RuntimeException e) {
      memory.release();
      throw e;
    }
  }

  /** Returns whether {@link #rebuild} must be called in place of {@link #run}. */
  public boolean needsRebuild(Position position, CommittedRows rows) {
    if (position.term() != termOfRebuild) {
      rebuild = rows.get(Layout.REBUILD) == null ? null : new IndexRebuild(host::lost);
      termOfRebuild = position.term();
    }
    return rebuild != null;
  }

  /** Returns the next entry of the {@link IndexRebuild}. */
  public Step rebuild(Position position, CommittedRows rows, LogTime now) {
    Transaction entry = new Transaction(rows, position.index(), now.millis());
    if (Objects.requireNonNull(rebuild).next(entry)) {
      rebuild = null;
      termOfChanges = 0;
    }
    entry.setOffset(now.offsetMillis());
    entry.confirmOffset();
    return new ProposeEntry(position, entry.effects());
  }

  /** Resumes the work that unreadable rows have held up, after some of them were replaced. */
  public void onRowsFilled() {
    termOfRebuild = -1;
    cleaning.wake();
  }

  private void beginLongRun(
      LongRunningRequest next, Position position, CommittedRows rows, LogTime now) {
    slow.removeFirstOf(next.tenant());
    Request request = next.request().request();
    Request.RunCommands blocking = asBlocking(request);
    if (blocking != null
        && blockedClients.isSuperseded(blocking, new ObjectStore(new Transaction(rows, 0, 0)))) {
      next.stop();
      waiting.add(next.request()); // It is now answered without being executed.
      return;
    }
    longRunning = next;
    longRunNanos = clock.nanos();
    longRunning.begin(
        position,
        rows.copy(),
        now.millis(),
        writer,
        objects ->
            blocking == null
                ? once.run(request, objects, () -> false)
                : blockedClients.once(blocking, objects));
    waiting.removeIf(this::respondDuringLongRun);
  }

  private static Request.@Nullable RunCommands asBlocking(Request request) {
    return request instanceof Request.RunCommands run && run.waiter() != null ? run : null;
  }

  private @Nullable Step endLongRun(Position position) {
    LongRunningRequest ended = Objects.requireNonNull(longRunning);
    LeaderRequest request = ended.request();
    longRunning = null;
    turns = waiting.size();
    pacer.ran(request.tenant(), longRunNanos, clock.nanos());
    if (ended.rerun() != null) {
      ended.stop();
      request.rolledBackAfter(clock.nanos() - longRunNanos);
      slow.addFirst(new LongRunningRequest(request, ended.rerun(), resources, host::wake));
      return null;
    }
    try {
      Request.RunCommands blocking = asBlocking(request.request());
      Outcome outcome =
          blocking == null
              ? ended.outcome()
              : blockedClients.executed(request, blocking, ended.outcome());
      List<PendingResponse> answers =
          List.of(
              answer(request, outcome, ended.objects()).executedIn(clock.nanos() - longRunNanos));
      // Serve blocked clients only in the next entry. This entry's timestamp dates from the start
      // of the long-running request, so a lock acquired in this entry would expire too early.
      blockedClients.note(ended.objects());
      return end(position, ended.objects(), answers, ended.memory());
    } catch (RuntimeException e) {
      ended.stop();
      throw e;
    } finally {
      ended.releaseScan();
    }
  }

  private List<PendingResponse> runWaiting(ObjectStore objects) {
    List<PendingResponse> answers = new ArrayList<>(waiting.size());
    try {
      serve(objects, answers);
      runAll(objects, answers);
    } catch (EntryFullException e) {
      // The entry is full. The remaining requests go into the next entry.
    }
    return answers;
  }

  private @Nullable Step end(
      Position position, ObjectStore objects, List<PendingResponse> answers, Permit memory) {
    Transaction entry = objects.rows();
    memory.shrinkTo(Math.max(0, objects.meter().results()));
    host.executed(answers.size());
    if (cleaning.isDue() && (answers.isEmpty() || !entry.isEmpty())) {
      try {
        objects.atomically(() -> {
          cleaning.run(objects);
          return null;
        });
      } catch (CorruptionException e) {
        // The store has noted the damage, and the cleanup resumes in onRowsFilled.
      }
    }
    if (entry.isEmpty()) {
      List<PendingResponse> unconfirmed = pending.sendIf(host::isConfirmed, answers);
      if (unconfirmed.isEmpty()) {
        memory.release();
        return null;
      }
      return new ConfirmLeadership(pending.holdUntilConfirmed(unconfirmed, memory));
    }
    if (position.term() != termOfChanges) {
      termOfChanges = position.term();
      ChangeIndex.begin(entry, host.nextFeedStart());
    }
    ChangeIndex.end(entry);
    entry.confirmOffset();
    pending.holdUntilCommitted(position, answers, objects.takeNotices(), memory);
    long allowedNanos = entry.bytes() < BULK_BYTES ? 0 : entry.bytes() * SLOWEST_NANOS_PER_BYTE;
    replicatingUntilNanos = clock.nanos() + allowedNanos;
    if (entry.bytes() >= LeaderRequest.LARGE_BYTES) {
      // Storing the entry may keep this actor from reporting.
      answers.forEach(answer -> answer.request().announceTransfer());
    }
    return new ProposeEntry(position, entry.effects());
  }

  private static PendingResponse answer(
      LeaderRequest request, Outcome outcome, ObjectStore objects) {
    return new PendingResponse(request, outcome, objects.takeNotices());
  }

  private void runAll(ObjectStore objects, List<PendingResponse> answers) {
    long begunNanos = clock.nanos();
    // As in Redis, blocked clients are served after each command of a pipeline. Any pending Pub/Sub
    // notifications stay with the pipeline's own response, because that response must not be sent
    // until the pipeline's published messages have been delivered.
    BooleanSupplier betweenCommands =
        () -> {
          blockedClients.serve(
              objects,
              (served, outcome) -> answers.add(new PendingResponse(served, outcome, List.of())));
          return hasRoom(objects, begunNanos);
        };
    while (!waiting.isEmpty() && answers.size() < MAX_BATCH_REQUESTS) {
      LeaderRequest request = waiting.peek();
      Request.RunCommands blocking = asBlocking(request.request());
      if (blocking != null && blockedClients.isHeld()) {
        hold(takeTurn(0));
        continue;
      }
      long requestNanos = clock.nanos();
      try {
        Outcome outcome =
            blocking != null
                ? blockedClients.run(request, blocking, objects)
                : once.run(request.request(), objects, betweenCommands);
        long executedNanos = clock.nanos() - requestNanos;
        answers.add(answer(takeTurn(executedNanos), outcome, objects).executedIn(executedNanos));
      } catch (RerunError e) {
        long executedNanos = clock.nanos() - requestNanos;
        request.rolledBackAfter(executedNanos);
        slow.add(new LongRunningRequest(takeTurn(executedNanos), e, resources, host::wake));
      }
      serve(objects, answers);
      if (!hasRoom(objects, begunNanos) || nextSlow() != null) {
        return;
      }
    }
  }

  private LeaderRequest takeTurn(long executedNanos) {
    turns = Math.max(0, turns - 1);
    return waiting.remove(executedNanos);
  }

  /** Returns whether the batch has time and memory for another request. */
  private boolean hasRoom(ObjectStore objects, long begunNanos) {
    isBatchCut = clock.nanos() - begunNanos > MAX_BATCH_NANOS;
    return !isBatchCut && objects.meter().coverResults();
  }

  private void serve(ObjectStore objects, List<PendingResponse> answers) {
    blockedClients.serve(
        objects, (served, outcome) -> answers.add(answer(served, outcome, objects)));
  }

  /**
   * Marks cleanup as due, so that expired objects are deleted when the next entry can be proposed.
   */
  public void clean() {
    cleaning.wake();
  }

  /** See {@link CleanupScheduler#committed}. */
  public void onCommitted(@Nullable EntryEffects effects) {
    cleaning.committed(effects);
  }

  /**
   * Cancels the long-running request and redirects all queued requests, without naming a leader.
   */
  public void fail() {
    cancelIfPositionLost(false, null);
    redirectAll(null);
    reports.clear();
  }

  /**
   * Redirects all queued requests and blocked clients to {@code leader}, which is null if it is
   * unknown.
   */
  public void redirectAll(@Nullable NodeId leader) {
    waiting.removeIf(any -> true).forEach(request -> request.redirect(leader));
    held.forEach(request -> request.redirect(leader));
    held.clear();
    blockedClients.redirectAll(leader);
  }
}
