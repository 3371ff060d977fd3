package aitta.server.strong.execution;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.RetryReplies;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.RerunError;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates retried requests, so that each is executed at most once. For example, leader A
 * commits a write and crashes before it responds. The client's node retries at the next leader, B,
 * which finds the stored reply in {@link RetryReplies} and returns it.
 *
 * <p>The reply to a retry is stored even if the request changed nothing. For example, a retry fails
 * to acquire a lock, and the client is informed. Without the stored reply, the delayed first
 * attempt could still arrive and acquire the lock.
 *
 * @param n returns the current number of owners of the range
 */
record AtMostOnce(RequestExecutor executor, IntSupplier n, AllOrNothing allOrNothing) {
  /**
   * Maximum total size of the replies to a Redis pipeline that only reads. These replies need not
   * be stored.
   */
  private static final int MAX_READ_BYTES = 1 << 20;

  /**
   * Maximum total size of the replies to a Redis pipeline that writes. These replies are stored in
   * the Raft entry, for retries.
   */
  static final int MAX_WRITE_BYTES = 64 << 10;

  /**
   * Runs a request, unless an earlier leader has already run it.
   *
   * <p>If the request is a Redis pipeline, this method runs at least the first command but may stop
   * early. The sender then submits the remaining commands as a new request. Execution stops before
   * a command that does not fit into the Raft entry, is refused, is slow, or would make the replies
   * too long. A retry of the pipeline returns the stored replies of the same commands.
   *
   * @param betweenCommands called between two commands; returns whether the pipeline may continue
   */
  Outcome run(Request request, ObjectStore objects, BooleanSupplier betweenCommands) {
    long before = objects.changes();
    List<Request> commands = new ArrayList<>(1);
    Outcome first =
        allOrNothing.run(
            request,
            objects,
            () -> {
              Outcome known = known(request, objects);
              if (known != null) {
                return known;
              }
              commands.addAll(executor.split(request));
              Outcome outcome = executor.run(commands.get(0), objects, n.getAsInt());
              return keepIfNeeded(request, outcome, objects, before);
            });
    int maxBytes = request.isRead() ? MAX_READ_BYTES : MAX_WRITE_BYTES;
    if (commands.size() <= 1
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
    } catch (EntryFullException | RerunError | DoesNotFitException e) {
      // The command that threw was rolled back. The sender sees that its reply is missing, and
      // resubmits it as the first command of a new request.
    }
    Outcome all = new Outcome.CommandsDone(replies.toByteArray());
    objects.rows().beyondLimit(() -> keepIfNeeded(request, all, objects, before));
    return all;
  }

  /**
   * Runs a pipeline command other than the first, and returns its reply. If the command is refused
   * or its reply exceeds {@code maxBytes}, it is rolled back and an exception is thrown.
   */
  private byte[] runNext(Request command, ObjectStore objects, int maxBytes) {
    Supplier<Outcome> work =
        () -> {
          Outcome outcome = executor.run(command, objects, n.getAsInt());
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
    Request.DedupId dedupId = dedupIdOf(request);
    if (objects.changes() != before || dedupId != null && dedupId.isRepeated()) {
      keep(request, outcome, objects);
    }
    return outcome;
  }

  /**
   * Thrown to end a pipeline early, because its next command was refused or had too long a reply.
   */
  static final class DoesNotFitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DoesNotFitException() {
      super(null, null, false, false);
    }
  }

  /**
   * Returns the stored outcome of a request that has already been executed, or null for a new
   * request.
   */
  @Nullable Outcome known(Request request, ObjectStore objects) {
    byte[] reply = null;
    if (request instanceof Request.RunCommands run && run.dedupId() != null) {
      reply = objects.retryReplies().find(run.dedupId());
    } else if (request instanceof Request.RunCommands run && run.waiter() != null) {
      reply = objects.blockingReplies().find(run.waiter().id(), run.waiter().number());
    }
    if (reply == RetryReplies.FORGOTTEN) {
      return Outcome.QuorumNotMet.replyLost(n.getAsInt() / 2 + 1);
    }
    return reply == null ? null : new Outcome.CommandsDone(reply);
  }

  private static Request.@Nullable DedupId dedupIdOf(Request request) {
    return request instanceof Request.RunCommands run ? run.dedupId() : null;
  }

  /**
   * Stores the reply to a request that has a deduplication id, so that a retry gets the same reply.
   */
  private static void keep(Request request, Outcome outcome, ObjectStore objects) {
    Request.DedupId dedupId = dedupIdOf(request);
    if (dedupId != null && outcome instanceof Outcome.CommandsDone done) {
      objects.retryReplies().keep(dedupId, done.reply());
    }
  }
}
