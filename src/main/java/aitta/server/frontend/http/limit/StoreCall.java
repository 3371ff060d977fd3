package aitta.server.frontend.http.limit;

import aitta.api.Problem;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.support.concurrent.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Calls the store within the limit on concurrent requests, and enforces its deadline.
 *
 * @param grace time past a request's own timeout after which an answer is not waited for any more
 */
public record StoreCall(InFlightRequests inFlight, Duration grace) {
  /**
   * Runs a request.
   *
   * @param timeout by which the store has promised to answer
   * @param question calls the store; may throw
   * @param answer translates the store's reply
   * @return fails with a {@link Refusal} where there is no room or no answer, or with a defect
   */
  public <T, A> CompletionStage<A> run(
      Duration timeout, Supplier<CompletionStage<T>> question, Function<T, A> answer) {
    try {
      inFlight.enter();
    } catch (Refusal noRoom) {
      return CompletableFuture.failedStage(noRoom);
    }
    CompletableFuture<T> outcome = new CompletableFuture<>();
    CompletionStage<A> answered =
        outcome
            .exceptionallyCompose(StoreCall::failed)
            .thenApply(answer)
            .whenComplete((response, failure) -> inFlight.leave());
    outcome.orTimeout(timeout.plus(grace).toNanos(), TimeUnit.NANOSECONDS);
    try {
      question
          .get()
          .whenComplete(
              (value, failure) -> {
                if (failure == null) {
                  outcome.complete(value);
                } else {
                  outcome.completeExceptionally(failure);
                }
              });
    } catch (RuntimeException e) {
      outcome.completeExceptionally(e);
    }
    return answered;
  }

  /** A missing answer need not be a defect: this process may have stood still, or be far behind. */
  private static <T> CompletionStage<T> failed(Throwable failure) {
    String detail = "no answer came in time; a change may still take effect";
    return CompletableFuture.failedStage(
        Stages.cause(failure) instanceof TimeoutException
            ? new Refusal(Problem.quorumNotMet(1, 0, detail))
            : failure);
  }
}
