package aitta.server.frontend.redis;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import aitta.server.support.memory.ReplySizes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Sends commands to their leader with room reserved for the reply. If the reply would be larger,
 * the leader rolls the commands back. The request then waits for a permit of the size that the
 * leader has named, and is sent again. Large replies therefore reach this node only as fast as its
 * clients read them.
 */
final class ReservedRequest {
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);

  /** The reservation to name if the leader may send a reply of any size. */
  private static final long ANY_SIZE = 0;

  private final Invocation call;
  private final LongFunction<Request> request;
  private final Account account;
  private final Permit permit;
  private boolean hasGrown; // Accessed by one attempt after the other.

  private ReservedRequest(Invocation call, LongFunction<Request> request) {
    this.call = call;
    this.request = request;
    this.account = call.runner().traffic().accounts().replies();
    this.permit = account.newPermit(call.tenant());
  }

  /**
   * Runs a request.
   *
   * @param key any key in the range
   * @param use processes the outcome. It must count the replies that it keeps, because the
   *     reservation ends when it returns
   * @return the result of {@code use}. The stage fails with a {@link RedisError} if there was no
   *     memory for the reply, in which case nothing was done
   */
  static <T> CompletionStage<T> submit(
      Invocation call, Key key, boolean isRead, CommandRequest commands, Function<Outcome, T> use) {
    Duration timeout = call.runner().timeout();
    LongFunction<Request> request =
        bytes -> new Request.RunCommands(key, commands.reserving(bytes).encode(), isRead, timeout);
    ReservedRequest reserved = new ReservedRequest(call, request);
    return Stages.start(() -> reserved.send(ReplySizes.reserveFirst(reserved.permit)))
        .thenApply(use)
        .whenComplete((result, failure) -> reserved.permit.release());
  }

  private CompletionStage<Outcome> send(long bytes) {
    boolean isLast = bytes >= account.largestClaim();
    Request sent = request.apply(isLast ? ANY_SIZE : bytes);
    long leaderNanos = call.trace().leaderNanos();
    return call.store()
        .submit(sent, call.scope())
        .thenCompose(outcome -> {
          call.charge(outcome, call.trace().leaderNanos() - leaderNanos);
          if (!isLast && outcome instanceof Outcome.TooLarge large && large.detail().isEmpty()) {
            return sendWith(nextSize(large.maxBytes()));
          }
          return CompletableFuture.completedFuture(outcome);
        });
  }

  /** Leaves a margin for a reply that grows. If that is not enough, the third attempt is final. */
  private long nextSize(long replyBytes) {
    long wanted = hasGrown ? Long.MAX_VALUE : replyBytes + replyBytes / 8;
    hasGrown = true;
    return Math.min(wanted, account.largestClaim());
  }

  private CompletionStage<Outcome> sendWith(long bytes) {
    call.restartTimeout();
    permit.shrinkTo(0);
    CompletableFuture<Void> wait = new CompletableFuture<>();
    ConnectionMemory connection = call.session().memory();
    if (!connection.beginReplyWait(wait)
        || permit.acquireOrWait(bytes, () -> wait.complete(null))) {
      wait.complete(null);
    } else {
      call.releaseSlot(); // The request needs no CPU time while it waits.
    }
    return wait.orTimeout(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .handleAsync((ended, timeout) -> timeout == null, call.runner().executor())
        .thenCompose(isInTime -> {
          if (connection.isClosed()) {
            throw noRoom();
          } else if (permit.bytes() < bytes) {
            // The wait has ended early, so the request passes the queue or fails.
            permit.shrinkTo(0);
            if (!isInTime || permit.isAccountFull() || !permit.tryOverdraw(bytes)) {
              throw noRoom();
            }
          }
          return send(bytes);
        });
  }

  static RedisError noRoom() {
    return new RedisError(
        "TRYAGAIN this node has no memory for a large reply while it sends other large replies,"
            + " retry later; nothing was done");
  }
}
