package aitta.server.strong.execution;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Position;
import aitta.core.strong.ChangeIndex;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.request.TakesLongException;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.Transaction;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.strong.execution.PendingAnswers.Answer;
import aitta.server.strong.table.DecidedRows;
import aitta.server.support.clock.NodeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests at the leader of a range. Those that wait run one after the other, and each sees what
 * those before it have done. They are answered together: once the entry with their changes is
 * decided, or, if nothing has changed, once others have confirmed that this node still leads.
 *
 * <p>One that takes long runs in a thread of its own; those behind it wait, as long as they may.
 */
public final class LeaderExecution {
  /** Most requests that run before any of them is answered. */
  private static final int MAX_TOGETHER = 4_096;

  /** Time after which no further one begins before those are answered: some run scripts. */
  private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Time for the answer to one that waits in vain, so that it comes before its deadline. */
  private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  private static final Outcome BUSY =
      new Outcome.Busy("a script runs where the key is led, and all else there waits for it");

  /** What to do after some requests have run. */
  public sealed interface Step {}

  /** Have these changes decided. */
  public record Decide(Position at, EntryEffects effects) implements Step {}

  /** Have this node confirmed as the leader. */
  public record Confirm(long read) implements Step {}

  /** What the execution needs from the Raft replica that runs it. */
  public interface Host {
    /** May be called on any thread. */
    boolean isDiskFull();

    /** Returns a new id for a term in which this node leads, for the cursors of change feeds. */
    long nextFeedStart();

    /** Returns a new writer id for the versions that this node creates in a term. */
    long nextWriterId();

    void executed(int requests);

    /** Has {@link LeaderExecution#silent} called after a delay, in place of an earlier timer. */
    void startLivenessTimer(long millis);

    /** Reports rows that cannot be read. May be called on any thread. */
    void damageFound(CorruptionException cause);

    /** Has {@link LeaderExecution#ran} called on the replica's thread. Called on another thread. */
    void longRunFinished(long run, @Nullable Outcome outcome);
  }

  private final NodeId self;
  private final RequestExecutor judge;
  private final PendingAnswers pending;
  private final AllOrNothing whole;
  private final AtMostOnce once;
  private final Cleaning cleaning;
  private final Waiters waiters;
  private final NodeClock clock;
  private final Host host;
  private final Deque<LeaderRequest> waiting = new ArrayDeque<>();
  private final Deque<LeaderRequest> held = new ArrayDeque<>(); // behind those who came before
  private LeaderRequest slow; // which takes too long for this thread; null for none
  private LongRun aside; // null for none
  private long longRuns; // counts the long runs; the number identifies the present one
  private long termOfChanges; // the last in which this node has changed something
  private long termOfWriter = -1;
  private long writer; // writer id of the versions that this node creates in that term

  /**
   * @param n number of owners of the range
   * @param pending holds the responses until they are certain
   */
  public LeaderExecution(
      NodeId self,
      int n,
      RequestExecutor judge,
      NodeClock clock,
      PendingAnswers pending,
      Cleaning cleaning,
      Host host) {
    this.self = self;
    this.judge = judge;
    this.clock = clock;
    this.pending = pending;
    this.cleaning = cleaning;
    this.host = host;
    this.whole = new AllOrNothing(n, host::isDiskFull, host::damageFound);
    this.once = new AtMostOnce(judge, n, whole);
    this.waiters =
        new Waiters(
            self,
            (request, objects) -> judge.run(request, objects, n),
            whole,
            clock,
            host::startLivenessTimer);
  }

  public void add(LeaderRequest request) {
    if (aside == null || !aside.answers(request)) {
      waiting.add(request);
    }
    if (request.from() != null) {
      waiters.heard(request.from());
    }
    goOn();
  }

  /** Learns which nodes can be reached, before and now. */
  public void reach(Set<NodeId> before, Set<NodeId> now) {
    waiters.reach(before, now);
  }

  /** Goes on without the nodes that have not shown in time that they are alive. */
  public void silent() {
    waiters.silent();
    goOn();
  }

  /**
   * Keeps a request until a node has shown that it is alive. That node's own ones are sent again:
   * while they are open it would send nothing, and pass for dead.
   */
  private void hold(LeaderRequest request) {
    if (request.id() != 0 && waiters.isAsked(request.from())) { // one without is never sent again
      request.refer(self);
    } else {
      held.add(request);
    }
  }

  private void goOn() {
    while (!held.isEmpty() && !waiters.isHeld()) {
      waiting.addFirst(held.removeLast());
    }
  }

  /** Whether there is something to run. */
  public boolean isWaiting() {
    boolean isFree = aside == null && (!waiting.isEmpty() || cleaning.isDue() || waiters.isReady());
    return isFree || aside != null && aside.hasEnded();
  }

  /** Whether a request runs in a thread of its own, so that others may have to be refused. */
  public boolean isHeldUp() {
    return aside != null && !aside.hasEnded();
  }

  /**
   * Refuses those that wait for another request and can do so no longer. Another leader may have
   * done one: an earlier one, whose answer is in the rows, or a later one, so this is confirmed.
   *
   * @return null if there are none
   */
  public Step refuseLate(DecidedRows rows) {
    if (!isHeldUp()) {
      return null;
    }
    long soonNanos = clock.nanos() + ANSWER_NANOS;
    List<LeaderRequest> late = new ArrayList<>();
    waiting.removeIf(request -> request.isLate(soonNanos) && late.add(request));
    if (aside.hasBegun()) {
      aside.announce();
    } else if (aside.request().isLate(soonNanos)) {
      late.add(aside.request());
      aside.stop();
      aside = null;
    }
    ObjectStore objects = new ObjectStore(new Transaction(rows, 0, 0)); // only read
    List<Answer> answers = new ArrayList<>();
    for (LeaderRequest request : late) {
      Outcome known = once.known(request.request(), objects);
      answers.add(answer(request, known == null ? BUSY : known, objects));
    }
    return answers.isEmpty() ? null : new Confirm(pending.confirm(answers));
  }

  /** Takes the outcome of a request that has run in a thread of its own, if it still counts. */
  public void ran(long run, @Nullable Outcome outcome) {
    if (aside != null && run == longRuns) {
      aside.ended(outcome);
    }
  }

  /**
   * Sends a request that runs in a thread of its own elsewhere, with nothing done, if its turn is
   * over: others may change what it reads.
   *
   * @param turn null if there is none at present
   */
  public void keepTurn(boolean leads, Position turn) {
    if (!leads) {
      slow = null; // it is looked up again, as another leader may do it meanwhile
    }
    if (aside != null && (!leads || turn != null && !turn.equals(aside.turn()))) {
      aside.stop();
      aside.request().refer(null);
      aside = null;
    }
  }

  /** Number of requests that are not answered yet. */
  public int open() {
    int open = waiting.size() + held.size() + pending.count();
    return aside == null ? open : open + 1;
  }

  /**
   * Sends late requests back. Mostly nobody waits for them any more; but where a clock has stood
   * still, a request can seem late that has just been sent, and is asked again.
   */
  public void forget(long nowNanos) {
    for (Deque<LeaderRequest> requests : List.of(waiting, held)) {
      requests.removeIf(
          request -> {
            boolean isLate = request.isLate(nowNanos);
            if (isLate) {
              request.refer(null);
            }
            return isLate;
          });
    }
  }

  /**
   * Runs what waits, as far as it fits into an entry. What has ended goes with changes that are
   * made anyway, or with an entry of its own, so no read waits for a disk because of it.
   *
   * @param turn position of the entry, if there has to be one
   * @param rows as all earlier entries left them
   * @param millis time of the entry
   * @return null if there is nothing to do
   */
  public Step run(Position turn, DecidedRows rows, long millis) {
    if (turn.term() != termOfWriter) {
      termOfWriter = turn.term();
      writer = host.nextWriterId();
    }
    if (aside == null && slow != null && slow == waiting.peek()) {
      long run = ++longRuns;
      aside =
          LongRun.begin(
              waiting.remove(),
              turn,
              rows.copy(),
              millis,
              writer,
              judge,
              whole,
              outcome -> host.longRunFinished(run, outcome));
      slow = null;
      waiting.removeIf(aside::answers);
    }
    if (aside == null) {
      Transaction entry = new Transaction(rows, turn.index(), millis, writer);
      ObjectStore objects = new ObjectStore(entry);
      return end(turn, entry, objects, runWaiting(objects));
    }
    if (!aside.hasEnded()) {
      return null;
    }
    LongRun ended = aside;
    aside = null;
    List<Answer> answers = new ArrayList<>();
    answers.add(answer(ended.request(), ended.outcome(), ended.objects()));
    // Others get the next entry: the time of this one is long past, and a lock would end too soon.
    waiters.note(ended.objects());
    try {
      return end(turn, ended.entry(), ended.objects(), answers);
    } finally {
      ended.rest();
    }
  }

  private List<Answer> runWaiting(ObjectStore objects) {
    List<Answer> answers = new ArrayList<>(waiting.size());
    try {
      serve(objects, answers);
      runAll(objects, answers);
    } catch (EntryFullException e) {
      // The next one gets an entry of its own.
    }
    return answers;
  }

  private Step end(Position turn, Transaction entry, ObjectStore objects, List<Answer> answers) {
    host.executed(answers.size());
    if (cleaning.isDue() && (answers.isEmpty() || !entry.isEmpty())) {
      cleaning.run(objects);
    }
    if (entry.isEmpty() && answers.isEmpty()) {
      return null;
    }
    if (entry.isEmpty()) {
      return new Confirm(pending.confirm(answers));
    }
    if (turn.term() != termOfChanges) {
      termOfChanges = turn.term();
      ChangeIndex.begin(entry, host.nextFeedStart());
    }
    ChangeIndex.end(entry);
    pending.decide(turn, answers, objects.takeNotices());
    return new Decide(turn, entry.effects());
  }

  private static Answer answer(LeaderRequest request, Outcome outcome, ObjectStore objects) {
    return new Answer(request, outcome, objects.takeNotices());
  }

  private void runAll(ObjectStore objects, List<Answer> answers) {
    long begunNanos = clock.nanos();
    // As in Redis, blocked clients are served after each command of a pipeline. The notices stay
    // with the pipeline, whose response has to wait for the messages that it has published.
    BooleanSupplier betweenCommands =
        () -> {
          waiters.serve(
              objects, (served, outcome) -> answers.add(new Answer(served, outcome, List.of())));
          return clock.nanos() - begunNanos <= MAX_NANOS;
        };
    while (!waiting.isEmpty()
        && answers.size() < MAX_TOGETHER
        && waiting.peek() != slow
        && clock.nanos() - begunNanos <= MAX_NANOS) {
      LeaderRequest request = waiting.peek();
      boolean mayWait =
          request.request() instanceof Request.RunCommands run && run.waiter() != null;
      if (mayWait && waiters.isHeld()) {
        hold(waiting.remove());
        continue;
      }
      Outcome outcome;
      try {
        outcome =
            mayWait
                ? waiters.run(request, (Request.RunCommands) request.request(), objects)
                : once.run(request.request(), objects, betweenCommands);
      } catch (TakesLongException e) {
        slow = request; // so it runs by itself once the others are answered
        return;
      }
      answers.add(answer(request, outcome, objects));
      waiting.remove();
      serve(objects, answers);
    }
  }

  private void serve(ObjectStore objects, List<Answer> answers) {
    waiters.serve(objects, (served, outcome) -> answers.add(answer(served, outcome, objects)));
  }

  /** Deletes what has ended, as soon as there is a turn. */
  public void clean() {
    cleaning.wake();
  }

  /** Learns that an entry is decided, with which something may have to be deleted. */
  public void decided() {
    cleaning.changed();
  }

  /** Sends all that waits to other owners. */
  public void fail() {
    keepTurn(false, null);
    refer(null);
  }

  /** Sends all that waits to another leader. */
  public void refer(NodeId leader) {
    waiting.forEach(request -> request.refer(leader));
    waiting.clear();
    held.forEach(request -> request.refer(leader));
    held.clear();
    waiters.refer(leader);
  }
}
