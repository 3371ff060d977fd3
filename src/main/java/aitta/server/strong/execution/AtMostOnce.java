package aitta.server.strong.execution;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.RetryReplies;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.request.TakesLongException;
import aitta.core.strong.row.EntryFullException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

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
  /** Limit for the replies of a pipeline that only reads, which need not be stored. */
  private static final int MAX_READ_BYTES = 1 << 20;

  /**
   * Runs a request, unless an earlier leader has already run it.
   *
   * <p>Of a pipeline, this runs a prefix of at least one command, and the sender submits the rest
   * as a new request. The prefix ends before a command that does not fit into the entry, is
   * refused, takes long, or would make the replies too long to store. A repeated pipeline therefore
   * returns the same prefix.
   *
   * @param betweenCommands called between two commands; returns whether the pipeline may continue
   */
  Outcome run(Request request, ObjectStore objects, BooleanSupplier betweenCommands) {
    Outcome known = known(request, objects);
    if (known != null) {
      return known;
    }
    Request.Place place = placeOf(request);
    long before = objects.changes();
    UnaryOperator<Outcome> store =
        outcome -> {
          if (objects.changes() != before || place != null && place.isRepeated()) {
            keep(request, outcome, objects);
          }
          return outcome;
        };
    Iterator<Request> commands = judge.split(request).iterator();
    Request first = commands.next();
    Outcome outcome = whole.run(first, objects, () -> store.apply(judge.run(first, objects, n)));
    int maxBytes = request.isRead() ? MAX_READ_BYTES : RetryReplies.MAX_BYTES;
    try {
      while (commands.hasNext()
          && outcome instanceof Outcome.CommandsDone prefix
          && prefix.reply().length < maxBytes
          && betweenCommands.getAsBoolean()) {
        Request next = commands.next();
        Outcome extended =
            whole.run(
                next,
                objects,
                () -> store.apply(append(prefix, judge.run(next, objects, n), maxBytes)));
        if (!(extended instanceof Outcome.CommandsDone)) {
          break;
        }
        outcome = extended;
      }
    } catch (EntryFullException | TakesLongException | DoesNotFitException e) {
      // That command was undone. It will be the first one of the sender's next request.
    }
    return outcome;
  }

  private static Outcome append(Outcome.CommandsDone prefix, Outcome next, int maxBytes) {
    if (next instanceof Outcome.CommandsDone done
        && done.reply().length <= maxBytes - prefix.reply().length) {
      int at = prefix.reply().length;
      byte[] replies = Arrays.copyOf(prefix.reply(), at + done.reply().length);
      System.arraycopy(done.reply(), 0, replies, at, done.reply().length);
      return new Outcome.CommandsDone(replies);
    }
    throw new DoesNotFitException();
  }

  /** Undoes a command whose reply cannot be added to those of its pipeline. */
  private static final class DoesNotFitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DoesNotFitException() {
      super(null, null, false, false);
    }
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
      return new Outcome.QuorumNotMet(n / 2 + 1, n / 2 + 1, Outcome.QuorumNotMet.REPLY_LOST);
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
