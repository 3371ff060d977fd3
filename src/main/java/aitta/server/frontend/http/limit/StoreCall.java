package aitta.server.frontend.http.limit;

import aitta.api.Problem;
import aitta.server.cluster.request.NodeReply;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.support.concurrent.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Calls the store and enforces a deadline on each call. Requests for keys do not need this class,
 * because {@link aitta.server.store.Store#submit} has a deadline of its own.
 *
 * @param maxWait returns how long the store's response is awaited, given a request's own timeout
 */
public record StoreCall(UnaryOperator<Duration> maxWait) {
  /**
   * Runs one store call.
   *
   * @param timeout the time within which the store is expected to respond
   * @param operation starts the call; may throw
   * @param toResponse translates the store's response
   * @return the translated response. The stage fails with a {@link Refusal} if the call times out;
   *     any other exception indicates a bug
   */
  public <T, A> CompletionStage<A> run(
      Duration timeout, Supplier<CompletionStage<T>> operation, Function<T, A> toResponse) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    CompletionStage<A> answered =
        outcome.exceptionallyCompose(StoreCall::failed).thenApply(toResponse);
    Stages.start(operation)
        .whenComplete((value, failure) -> {
          if (failure == null) {
            outcome.complete(value);
          } else {
            outcome.completeExceptionally(failure);
          }
        });
    // The timer starts after the call, so that it cannot fire before the deadline of a write.
    outcome.orTimeout(maxWait.apply(timeout).toNanos(), TimeUnit.NANOSECONDS);
    return answered;
  }

  /** Like {@link #run}, for an operation that a node refuses while it is not ready. */
  public <T> CompletionStage<HttpResponse> ask(
      Duration timeout,
      Supplier<CompletionStage<NodeReply<T>>> operation,
      Function<T, HttpResponse> toResponse) {
    return run(timeout, operation, reply -> Responses.of(reply, toResponse));
  }

  /**
   * Converts a timeout into a 503 rather than a 500. A missing response need not be a bug, because
   * this process may have been paused or overloaded.
   */
  private static <T> CompletionStage<T> failed(Throwable failure) {
    String detail = "the request timed out; if it was a write, it may still take effect";
    return CompletableFuture.failedStage(
        Stages.cause(failure) instanceof TimeoutException
            ? new Refusal(Problem.quorumNotMet(1, 0, detail))
            : failure);
  }
}
