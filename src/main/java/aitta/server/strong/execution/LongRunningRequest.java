package aitta.server.strong.execution;

import aitta.core.quorum.Outcome;
import aitta.core.raft.Position;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Transaction;
import aitta.server.strong.table.CommittedRows;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A request, such as a slow script, that runs on its own thread and collects its changes for its
 * own Raft entry. Other requests on the range wait for it, but the Raft protocol keeps running.
 * Confined to the replica's actor.
 */
final class LongRunningRequest {
  private final LeaderRequest request;
  private final Position position;
  private final CommittedRows rows;
  private final Transaction entry;
  private final ObjectStore objects;
  private RequestExecutor.WorkerExecution worker;
  private boolean isAnnounced;
  private Outcome outcome; // null until the request has finished

  private LongRunningRequest(
      LeaderRequest request, Position entryPosition, CommittedRows rows, long millis, long writer) {
    this.request = request;
    this.position = entryPosition;
    this.rows = rows;
    this.entry = new Transaction(rows, entryPosition.index(), millis, writer);
    this.objects = new ObjectStore(entry);
  }

  /**
   * Starts a request on its own thread.
   *
   * @param rows a view that only this request uses
   * @param finished called on the request's thread with the outcome, or with null if the request
   *     was cancelled
   */
  static LongRunningRequest begin(
      LeaderRequest request,
      Position entryPosition,
      CommittedRows rows,
      long millis,
      long writer,
      RequestExecutor executor,
      AllOrNothing allOrNothing,
      Consumer<Outcome> finished) {
    LongRunningRequest run = new LongRunningRequest(request, entryPosition, rows, millis, writer);
    run.worker =
        executor.runOnWorker(
            request.request(),
            run.objects,
            work -> allOrNothing.run(request.request(), run.objects, () -> run.keepingAnswer(work)),
            outcome -> {
              rows.releaseScan();
              finished.accept(outcome);
            });
    return run;
  }

  /**
   * Runs the request and stores its reply for retries, so that the entry contains both the changes
   * and the reply, or neither.
   */
  private Outcome keepingAnswer(Supplier<Outcome> work) {
    Outcome done = work.get();
    AtMostOnce.keep(request.request(), done, objects);
    return done;
  }

  LeaderRequest request() {
    return request;
  }

  Position position() {
    return position;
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

  /**
   * Responds immediately if {@code other} is a command that controls the running request, such as
   * {@code SCRIPT KILL}. Returns false for any other request.
   */
  boolean handleControlRequest(LeaderRequest other) {
    Outcome answer = worker.respondTo(other.request());
    if (answer != null) {
      other.respond(answer);
    }
    return answer != null;
  }

  /** Returns whether a thread has started to run the request. */
  boolean hasBegun() {
    return worker.hasBegun();
  }

  /**
   * Notifies the sender, at most once, that the response may take longer than the usual timeout.
   */
  void announce() {
    if (!isAnnounced) {
      isAnnounced = true;
      request.announce();
    }
  }

  /** Cancels the request and discards its changes. */
  void stop() {
    worker.stop();
    if (hasEnded()) {
      releaseScan();
    }
  }

  /** Releases the storage scan. Call this after the request's changes have been read. */
  void releaseScan() {
    rows.releaseScan();
  }
}
