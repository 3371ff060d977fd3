package aitta.server.frontend.redis;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.server.frontend.redis.protocol.EncodedReply;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.support.concurrent.Stages;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Batches consecutive commands of one connection that address the same key range. The commands
 * travel to the range's leader in one request and are committed in one Raft entry. They are not a
 * transaction: each command has its own reply.
 *
 * <p>Only one request is in flight at a time, which keeps the commands in order. The leader may run
 * only the first few commands of a request. It stores their replies in the same Raft entry, so that
 * a new leader recognizes a repeated request. The remaining commands, and those that have arrived
 * meanwhile, form the next request. For example, if the leader returns two replies for A B C, and D
 * has arrived, the next request is C D.
 *
 * <p>A command is sent again only if it has certainly not run. If a request is refused, its first
 * command gets the error and the other commands are sent again. If the effect of a request is
 * unknown, all its commands get the error.
 *
 * <p>Only the connection's {@link RedisConnection} may call the methods of this class.
 */
final class Pipeline {
  /** The maximum number of commands that may be waiting for a reply. */
  static final int MAX_COMMANDS = 1024;

  /** The maximum total size of the waiting commands. A single command may be larger. */
  private static final long MAX_BYTES = 1 << 20;

  private record Step(
      Invocation call,
      Key key,
      boolean isRead,
      List<byte[]> command,
      long bytes,
      CompletableFuture<byte[]> reply) {}

  private final int range;
  private final Deque<Step> steps = new ArrayDeque<>();
  private long bytes;
  private @Nullable CompletableFuture<?> request; // the request in flight, or null

  /**
   * The maximum number of commands in the next request. It adapts to how many commands the leader
   * ran last time, so that a command is not resent hundreds of times when the leader can run only a
   * few per request.
   */
  private int window = MAX_COMMANDS;

  private int sent; // the number of commands in the last request

  /** Creates an empty pipeline for a range, as returned by {@link CommandRunner#rangeOf}. */
  Pipeline(int range) {
    this.range = range;
  }

  /** Returns whether the command is for this pipeline's range and fits within its size limits. */
  boolean accepts(int commandRange, List<byte[]> command) {
    return commandRange == range
        && steps.size() < MAX_COMMANDS
        && bytes + ConnectionMemory.sizeOf(command) <= MAX_BYTES;
  }

  /**
   * Adds a command, which {@link #sendNext} sends.
   *
   * @param key any key in the range
   * @return the reply, encoded for the client
   */
  CompletionStage<byte[]> add(Invocation call, Key key, boolean isRead, List<byte[]> command) {
    long size = ConnectionMemory.sizeOf(command);
    Step step = new Step(call, key, isRead, command, size, new CompletableFuture<>());
    steps.add(step);
    bytes += step.bytes();
    return step.reply();
  }

  /**
   * If the last request has completed, removes the commands that have received their replies.
   *
   * @return whether the pipeline is now empty
   */
  boolean removeAnswered() {
    if (request != null && request.isDone()) {
      request = null;
      int answered = 0;
      for (; !steps.isEmpty() && steps.peek().reply().isDone(); answered++) {
        bytes -= steps.remove().bytes();
      }
      window = answered < sent ? 2 * answered : Math.min(MAX_COMMANDS, 2 * window);
    }
    return request == null && steps.isEmpty();
  }

  boolean hasBegun() {
    return sent > 0;
  }

  boolean isInFlight() {
    return request != null;
  }

  /** Sends the commands that have no reply yet, unless a request is in flight. */
  void sendNext() {
    if (request != null || steps.isEmpty()) {
      return;
    }
    List<Step> batch =
        steps.size() <= window ? List.copyOf(steps) : steps.stream().limit(window).toList();
    Step first = batch.get(0);
    Invocation call = first.call();
    call.startsBatch(batch.size(), batch.stream().mapToLong(Step::bytes).sum());
    sent = batch.size();
    request =
        call.runner()
            .admit(call, first.isRead(), () -> submit(batch))
            .whenComplete((done, failure) -> fail(List.of(first), failure))
            .toCompletableFuture();
    request.whenComplete((done, failure) -> call.session().wake());
  }

  /**
   * Sends a batch to the leader. The stage fails if the first command got no reply, so that the
   * caller can retry a refused request.
   */
  private static CompletionStage<Void> submit(List<Step> batch) {
    Invocation call = batch.get(0).call();
    boolean isRead = batch.stream().allMatch(Step::isRead);
    List<Step> others = batch.subList(1, batch.size());
    return ReservedRequest.<Void>submit(
            call,
            batch.get(0).key(),
            isRead,
            call.request(batch.stream().map(Step::command).toList()),
            outcome -> {
              if (outcome instanceof Outcome.CommandsDone done) {
                complete(batch, done.reply());
                return null;
              }
              RedisError error = RedisError.of(outcome, isRead);
              if (!concernsOnlyFirst(outcome, isRead)) {
                fail(others, error);
              }
              throw error;
            })
        .whenComplete((done, failure) -> {
          if (failure != null && !(Stages.cause(failure) instanceof RedisError)) {
            fail(others, failure); // After a bug, the effect of the request is unknown.
          }
        });
  }

  private static void complete(List<Step> batch, byte[] replies) {
    if (batch.size() == 1) {
      batch.get(0).reply().complete(replies);
      return;
    }
    EncodedReply reader = new EncodedReply(replies);
    for (int i = 0; reader.hasNext(); i++) {
      batch.get(i).reply().complete(reader.next());
    }
  }

  /**
   * Returns whether only the first command of a failed request gets the error, while the other
   * commands are sent again. If a request of reads finds no leader, all its commands fail together,
   * because each read would otherwise wait for a full timeout of its own.
   */
  private static boolean concernsOnlyFirst(Outcome outcome, boolean isRead) {
    return outcome instanceof Outcome.Overloaded
        || outcome instanceof Outcome.TooLarge
        || outcome instanceof Outcome.Busy
        || outcome instanceof Outcome.Failed
        || !isRead && outcome instanceof Outcome.QuorumNotMet few && !few.leavesEffectUnknown();
  }

  private static void fail(List<Step> failed, @Nullable Throwable failure) {
    if (failure != null) {
      failed.forEach(step -> step.reply().completeExceptionally(failure));
    }
  }
}
