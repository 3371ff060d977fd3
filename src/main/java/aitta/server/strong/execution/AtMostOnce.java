package aitta.server.strong.execution;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.RetryReplies;

/**
 * Runs no request twice. Say leader A has a change decided, and dies before it answers. The
 * client's node asks the next leader, B, which finds the answer in the {@link RetryReplies} and
 * repeats it.
 *
 * <p>The answer to a repeated question is kept also if nothing has changed. Else the first question
 * could come late, and take a lock that its client was refused.
 *
 * @param n owners of the range
 */
record AtMostOnce(RequestExecutor judge, int n, AllOrNothing whole) {
  /** Runs a request, unless it has come to an earlier leader, too, and was done there. */
  Outcome run(Request request, ObjectStore objects) {
    Outcome known = known(request, objects);
    if (known != null) {
      return known;
    }
    Request.Place place = placeOf(request);
    return whole.run(
        request,
        objects,
        () -> {
          long before = objects.changes();
          Outcome outcome = judge.run(request, objects, n);
          if (objects.changes() != before || place != null && place.isRepeated()) {
            keep(request, outcome, objects);
          }
          return outcome;
        });
  }

  /** Finds the outcome of a request that was done before; null for others. */
  Outcome known(Request request, ObjectStore objects) {
    byte[] reply = null;
    if (request instanceof Request.RunCommands run && run.place() != null) {
      reply = objects.recent().find(run.place());
    } else if (request instanceof Request.RunCommands run && run.waiter() != null) {
      reply = objects.answers().find(run.waiter().id(), run.waiter().number());
    }
    if (reply == RetryReplies.FORGOTTEN) {
      return new Outcome.QuorumNotMet(
          n / 2 + 1, n / 2 + 1, "it was done, but its answer was lost with the leader");
    }
    return reply == null ? null : new Outcome.CommandsDone(reply);
  }

  private static Request.Place placeOf(Request request) {
    return request instanceof Request.RunCommands run ? run.place() : null;
  }

  /** Stores the answer to a request, if that may be repeated. */
  static void keep(Request request, Outcome outcome, ObjectStore objects) {
    Request.Place place = placeOf(request);
    if (place != null && outcome instanceof Outcome.CommandsDone done) {
      objects.recent().keep(place, done.reply());
    }
  }
}
