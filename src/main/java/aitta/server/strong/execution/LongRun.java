package aitta.server.strong.execution;

import aitta.core.quorum.Outcome;
import aitta.core.raft.Position;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Transaction;
import aitta.server.strong.table.DecidedRows;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Request that takes long, and so runs in a thread of its own, with the entry for its changes.
 * Other requests of the log wait for it; the log itself goes on. For the log's thread.
 */
final class LongRun {
  private final LeaderRequest request;
  private final Position turn;
  private final DecidedRows rows;
  private final Transaction entry;
  private final ObjectStore objects;
  private RequestExecutor.Aside aside;
  private boolean isAnnounced;
  private Outcome outcome; // null until it has ended

  private LongRun(
      LeaderRequest request, Position turn, DecidedRows rows, long millis, long writer) {
    this.request = request;
    this.turn = turn;
    this.rows = rows;
    this.entry = new Transaction(rows, turn.index(), millis, writer);
    this.objects = new ObjectStore(entry);
  }

  /**
   * @param rows for this request alone
   * @param finished called on the thread of the request; with null if it was stopped
   */
  static LongRun begin(
      LeaderRequest request,
      Position turn,
      DecidedRows rows,
      long millis,
      long writer,
      RequestExecutor judge,
      AllOrNothing whole,
      Consumer<Outcome> finished) {
    LongRun run = new LongRun(request, turn, rows, millis, writer);
    run.aside =
        judge.runAside(
            request.request(),
            run.objects,
            work -> whole.run(request.request(), run.objects, () -> run.keepingAnswer(work)),
            outcome -> {
              rows.rest();
              finished.accept(outcome);
            });
    return run;
  }

  /** Does the work and stores its answer, so that the entry has both or neither. */
  private Outcome keepingAnswer(Supplier<Outcome> work) {
    Outcome done = work.get();
    AtMostOnce.keep(request.request(), done, objects);
    return done;
  }

  LeaderRequest request() {
    return request;
  }

  Position turn() {
    return turn;
  }

  Transaction entry() {
    return entry;
  }

  ObjectStore objects() {
    return objects;
  }

  Outcome outcome() {
    return outcome;
  }

  void ended(Outcome with) {
    outcome = with;
  }

  boolean hasEnded() {
    return outcome != null;
  }

  /** Answers a request that is about this one; false for others. */
  boolean answers(LeaderRequest other) {
    Outcome answer = aside.answer(other.request());
    if (answer != null) {
      other.answer(answer);
    }
    return answer != null;
  }

  /** Whether it has got its thread. */
  boolean hasBegun() {
    return aside.hasBegun();
  }

  /** Tells its client, once, that the answer may come later than others do. */
  void announce() {
    if (!isAnnounced) {
      isAnnounced = true;
      request.announce();
    }
  }

  /** Drops what it has done. */
  void stop() {
    aside.stop();
    if (hasEnded()) {
      rest();
    }
  }

  /** Lets go of the disk, once its changes are taken. */
  void rest() {
    rows.rest();
  }
}
