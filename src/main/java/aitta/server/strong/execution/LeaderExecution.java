package aitta.server.strong.execution;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Position;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.request.SlowRequestException;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.LogTime;
import aitta.core.strong.row.Transaction;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.strong.execution.PendingResponses.PendingResponse;
import aitta.server.strong.table.CommittedRows;
import aitta.server.support.clock.NodeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes client requests on the leader of a range. Queued requests run serially, and each sees
 * the changes of the earlier ones. The responses of a batch are sent together: after the entry with
 * its changes is committed or, if nothing changed, after a majority has confirmed the leadership. A
 * forwarded read may bring that confirmation with it.
 *
 * <p>A long-running request moves to its own thread. Later requests wait for it until their
 * deadlines.
 */
public final class LeaderExecution {
  /** Maximum number of requests in one batch. */
  private static final int MAX_BATCH_REQUESTS = 4_096;

  /**
   * Time after which a batch admits no further requests. It bounds the latency when requests run
   * scripts.
   */
  private static final long MAX_BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * A queued request is refused this long before its deadline, so that the refusal reaches the
   * sender in time.
   */
  private static final long RESPONSE_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  /** Interval at which late requests are removed from the queue while none can be executed. */
  private static final long SWEEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Outcome BUSY =
      new Outcome.Busy(
          "a script is running on the leader of this key's range; other commands on that range wait until it finishes");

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

    /**
     * Schedules a call of {@link LeaderExecution#onLivenessTimeout} after a delay, replacing any
     * earlier timer.
     */
    void startLivenessTimer(long millis);

    /** Reports rows that cannot be read. May be called on any thread. */
    void damageFound(CorruptionException cause);

    /**
     * Schedules a call of {@link LeaderExecution#onLongRunningFinished} on the replica's thread.
     * Called on the thread of the long-running request.
     */
    void longRunFinished(long run, @Nullable Outcome outcome);
  }

  private final NodeId self;
  private final RequestExecutor executor;
  private final PendingResponses pending;
  private final AllOrNothing allOrNothing;
  private final AtMostOnce once;
  private final CleanupScheduler cleaning;
  private final BlockedClientQueue blockedClients;
  private final NodeClock clock;
  private final Host host;
  private final Deque<LeaderRequest> waiting = new ArrayDeque<>();
  // Blocking requests that wait while the leader checks whether a blocked client's node is alive.
  // They must not overtake that client.
  private final Deque<LeaderRequest> held = new ArrayDeque<>();
  private LeaderRequest slow; // the next request to move to its own thread, or null
  private LongRunningRequest longRunning; // the request running on its own thread, or null
  private long longRuns; // counts long-running requests and identifies the current one
  private long termOfChanges; // the last term in which this node proposed a change
  private long sweptAtNanos; // when late requests were last removed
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
      NodeClock clock,
      PendingResponses pending,
      CleanupScheduler cleaning,
      Host host) {
    this.self = self;
    this.executor = executor;
    this.clock = clock;
    this.pending = pending;
    this.cleaning = cleaning;
    this.host = host;
    this.sweptAtNanos = clock.nanos();
    this.allOrNothing = new AllOrNothing(n, host::isDiskFull, host::damageFound);
    this.once = new AtMostOnce(executor, n, allOrNothing);
    this.blockedClients =
        new BlockedClientQueue(
            self,
            (request, objects) -> executor.run(request, objects, n.getAsInt()),
            allOrNothing,
            clock,
            host::startLivenessTimer);
  }

  /**
   * Queues a request. Without a leader nothing drains the queue, so late requests are removed here.
   */
  public void add(LeaderRequest request) {
    long nowNanos = clock.nanos();
    if (nowNanos - sweptAtNanos >= SWEEP_INTERVAL_NANOS) {
      redirectExpired(nowNanos);
    }
    if (longRunning == null || !longRunning.handleControlRequest(request)) {
      waiting.add(request);
    }
    if (request.from() != null) {
      blockedClients.heard(request);
    }
    resumeHeld();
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
    boolean isFree =
        longRunning == null && (!waiting.isEmpty() || cleaning.isDue() || blockedClients.isReady());
    return isFree || longRunning != null && longRunning.hasEnded();
  }

  /**
   * Returns whether a long-running request is blocking the queue, so that queued requests may time
   * out.
   */
  public boolean isHeldUp() {
    return longRunning != null && !longRunning.hasEnded();
  }

  /**
   * Refuses the queued requests that are about to time out while a long-running request executes.
   *
   * <p>A retried request may already have been executed. If an earlier leader executed it, the
   * stored reply is returned. A newer leader might have executed it too, so the responses are sent
   * only after a majority has confirmed that this node still leads.
   *
   * @return the leadership confirmation to perform, or null if no request is about to time out
   */
  public Step refuseLate(CommittedRows rows) {
    if (!isHeldUp()) {
      return null;
    }
    long soonNanos = clock.nanos() + RESPONSE_MARGIN_NANOS;
    List<LeaderRequest> late = new ArrayList<>();
    waiting.removeIf(request -> request.isLate(soonNanos) && late.add(request));
    if (longRunning.hasBegun()) {
      longRunning.announce();
    } else if (longRunning.request().isLate(soonNanos)) {
      late.add(longRunning.request());
      longRunning.stop();
      longRunning = null;
    }
    // used only to look up stored replies
    ObjectStore objects = new ObjectStore(new Transaction(rows, 0, 0));
    List<PendingResponse> answers = new ArrayList<>();
    for (LeaderRequest request : late) {
      Outcome known = once.known(request.request(), objects);
      answers.add(answer(request, known == null ? BUSY : known, objects));
    }
    return answers.isEmpty() ? null : new ConfirmLeadership(pending.holdUntilConfirmed(answers));
  }

  /**
   * Records the outcome of a long-running request, unless that request has been cancelled
   * meanwhile.
   */
  public void onLongRunningFinished(long run, @Nullable Outcome outcome) {
    if (longRunning != null && run == longRuns) {
      longRunning.ended(outcome);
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
  public void cancelIfPositionLost(boolean leads, Position position) {
    if (!leads) {
      // Forget that the next request is slow, so that it passes the duplicate check again. Another
      // leader may execute the request before this node leads again.
      slow = null;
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
    int open = waiting.size() + held.size() + pending.count();
    return longRunning == null ? open : open + 1;
  }

  /**
   * Redirects the requests whose deadlines have passed. Usually their senders have already given
   * up. After this node's clock has stalled, however, a new request can wrongly appear expired. A
   * redirect makes the sender retry, whereas dropping the request would make it time out.
   */
  public void redirectExpired(long nowNanos) {
    sweptAtNanos = nowNanos;
    for (Deque<LeaderRequest> requests : List.of(waiting, held)) {
      requests.removeIf(
          request -> {
            boolean isLate = request.isLate(nowNanos);
            if (isLate) {
              request.redirect(null);
            }
            return isLate;
          });
    }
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
  public Step run(Position position, CommittedRows rows, LogTime now) {
    if (position.term() != termOfWriter) {
      termOfWriter = position.term();
      writer = host.nextWriterId();
    }
    if (longRunning == null && slow != null && slow == waiting.peek()) {
      long run = ++longRuns;
      longRunning =
          LongRunningRequest.begin(
              waiting.remove(),
              position,
              rows.copy(),
              now.millis(),
              writer,
              executor,
              allOrNothing,
              outcome -> host.longRunFinished(run, outcome));
      slow = null;
      waiting.removeIf(longRunning::handleControlRequest);
    }
    if (longRunning == null) {
      Transaction entry = new Transaction(rows, position.index(), now.millis(), writer);
      entry.setOffset(now.offsetMillis());
      ObjectStore objects = new ObjectStore(entry);
      return end(position, entry, objects, runWaiting(objects));
    }
    if (!longRunning.hasEnded()) {
      return null;
    }
    LongRunningRequest ended = longRunning;
    longRunning = null;
    List<PendingResponse> answers = new ArrayList<>();
    answers.add(answer(ended.request(), ended.outcome(), ended.objects()));
    // Serve blocked clients only in the next entry. This entry's timestamp dates from the start of
    // the long-running request, so a lock acquired in this entry would expire too early.
    blockedClients.note(ended.objects());
    try {
      return end(position, ended.entry(), ended.objects(), answers);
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

  private Step end(
      Position position, Transaction entry, ObjectStore objects, List<PendingResponse> answers) {
    host.executed(answers.size());
    if (cleaning.isDue() && (answers.isEmpty() || !entry.isEmpty())) {
      cleaning.run(objects);
    }
    if (entry.isEmpty()) {
      List<PendingResponse> unconfirmed = pending.sendIf(host::isConfirmed, answers);
      return unconfirmed.isEmpty()
          ? null
          : new ConfirmLeadership(pending.holdUntilConfirmed(unconfirmed));
    }
    if (position.term() != termOfChanges) {
      termOfChanges = position.term();
      ChangeIndex.begin(entry, host.nextFeedStart());
    }
    ChangeIndex.end(entry);
    entry.confirmOffset();
    pending.holdUntilCommitted(position, answers, objects.takeNotices());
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
          return clock.nanos() - begunNanos <= MAX_BATCH_NANOS;
        };
    while (!waiting.isEmpty()
        && answers.size() < MAX_BATCH_REQUESTS
        && waiting.peek() != slow
        && clock.nanos() - begunNanos <= MAX_BATCH_NANOS) {
      LeaderRequest request = waiting.peek();
      boolean mayWait =
          request.request() instanceof Request.RunCommands run && run.waiter() != null;
      if (mayWait && blockedClients.isHeld()) {
        hold(waiting.remove());
        continue;
      }
      Outcome outcome;
      try {
        outcome =
            mayWait
                ? blockedClients.run(request, (Request.RunCommands) request.request(), objects)
                : once.run(request.request(), objects, betweenCommands);
      } catch (SlowRequestException e) {
        slow = request; // it moves to its own thread after the current batch
        return;
      }
      answers.add(answer(request, outcome, objects));
      waiting.remove();
      serve(objects, answers);
    }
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
  }

  /**
   * Redirects all queued requests and blocked clients to {@code leader}, which is null if it is
   * unknown.
   */
  public void redirectAll(NodeId leader) {
    waiting.forEach(request -> request.redirect(leader));
    waiting.clear();
    held.forEach(request -> request.redirect(leader));
    held.clear();
    blockedClients.redirectAll(leader);
  }
}
