package aitta.server.strong.execution;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.RetryReplies;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.request.SlowRequestException;
import aitta.core.strong.row.EntryFullException;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Deduplicates retried requests, so that each is executed at most once. For example, leader A
 * commits a write and crashes before it responds. The client's node retries at the next leader, B,
 * which finds the stored reply in {@link RetryReplies} and returns it.
 *
 * <p>The reply to a retry is stored even if the request changed nothing. Otherwise the first
 * attempt could arrive late and acquire a lock that the client was already refused.
 *
 * @param n number of owners of the range
 */
record AtMostOnce(RequestExecutor executor, int n, AllOrNothing allOrNothing) {
  /** Limit for the replies of a pipeline that only reads, which need not be stored. */
  private static final int MAX_READ_BYTES = 1 << 20;

  /** Limit for the replies of a pipeline that writes, which are stored in its entry. */
  static final int MAX_WRITE_BYTES = 64 << 10;

  /**
   * Runs a request, unless an earlier leader has already run it.
   *
   * <p>Of a pipeline, this runs a prefix of at least one command, and the sender submits the rest
   * as a new request. The prefix ends before a command that does not fit into the entry, is
   * refused, takes long, or would make the replies too long. A repeated pipeline therefore returns
   * the same prefix.
   *
   * @param betweenCommands called between two commands; returns whether the pipeline may continue
   */
  Outcome run(Request request, ObjectStore objects, BooleanSupplier betweenCommands) {
    Outcome known = known(request, objects);
    if (known != null) {
      return known;
    }
    long before = objects.changes();
    List<Request> commands = executor.split(request);
    Outcome first =
        allOrNothing.run(
            request,
            objects,
            () ->
                keepIfNeeded(request, executor.run(commands.get(0), objects, n), objects, before));
    int maxBytes = request.isRead() ? MAX_READ_BYTES : MAX_WRITE_BYTES;
    if (commands.size() == 1
        || !(first instanceof Outcome.CommandsDone done)
        || done.reply().length >= maxBytes) {
      return first;
    }
    ByteArrayOutputStream replies = new ByteArrayOutputStream();
    replies.writeBytes(done.reply());
    try {
      for (int i = 1; i < commands.size() && betweenCommands.getAsBoolean(); i++) {
        replies.writeBytes(runNext(commands.get(i), objects, maxBytes - replies.size()));
      }
    } catch (EntryFullException | SlowRequestException | DoesNotFitException e) {
      // The failed command was rolled back. The sender resubmits it as the first command of its
      // next request.
    }
    Outcome all = new Outcome.CommandsDone(replies.toByteArray());
    objects.rows().beyondLimit(() -> keepIfNeeded(request, all, objects, before));
    return all;
  }

  /** Runs a further command of a pipeline and returns its reply, or undoes it and throws. */
  private byte[] runNext(Request command, ObjectStore objects, int maxBytes) {
    Supplier<Outcome> work =
        () -> {
          Outcome outcome = executor.run(command, objects, n);
          if (outcome instanceof Outcome.CommandsDone done && done.reply().length > maxBytes) {
            throw new DoesNotFitException();
          }
          return outcome;
        };
    if (allOrNothing.run(command, objects, work) instanceof Outcome.CommandsDone done) {
      return done.reply();
    }
    throw new DoesNotFitException();
  }

  /**
   * Stores the reply if the request has changed something or is a retry.
   *
   * @param before the value of {@link ObjectStore#changes} before the request ran
   */
  private static Outcome keepIfNeeded(
      Request request, Outcome outcome, ObjectStore objects, long before) {
    Request.DedupId place = placeOf(request);
    if (objects.changes() != before || place != null && place.isRepeated()) {
      keep(request, outcome, objects);
    }
    return outcome;
  }

  /** Ends a pipeline before a command that is refused, or whose reply is too long. */
  private static final class DoesNotFitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DoesNotFitException() {
      super(null, null, false, false);
    }
  }

  /**
   * Returns the stored outcome of a request that has already been executed, or null for a new
   * request.
   */
  Outcome known(Request request, ObjectStore objects) {
    byte[] reply = null;
    if (request instanceof Request.RunCommands run && run.dedupId() != null) {
      reply = objects.retryReplies().find(run.dedupId());
    } else if (request instanceof Request.RunCommands run && run.waiter() != null) {
      reply = objects.blockingReplies().find(run.waiter().id(), run.waiter().number());
    }
    if (reply == RetryReplies.FORGOTTEN) {
      return new Outcome.QuorumNotMet(n / 2 + 1, n / 2 + 1, Outcome.QuorumNotMet.REPLY_LOST);
    }
    return reply == null ? null : new Outcome.CommandsDone(reply);
  }

  private static Request.DedupId placeOf(Request request) {
    return request instanceof Request.RunCommands run ? run.dedupId() : null;
  }

  /**
   * Stores the reply to a request that has a deduplication id, so that a retry gets the same reply.
   */
  static void keep(Request request, Outcome outcome, ObjectStore objects) {
    Request.DedupId place = placeOf(request);
    if (place != null && outcome instanceof Outcome.CommandsDone done) {
      objects.retryReplies().keep(place, done.reply());
    }
  }
}
