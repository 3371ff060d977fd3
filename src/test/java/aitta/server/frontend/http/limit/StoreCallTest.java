package aitta.server.frontend.http.limit;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.ProblemType;
import aitta.server.frontend.http.response.Refusal;
import aitta.testing.TestLimits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Test;

class StoreCallTest {
  private final StoreCall backendCall = new StoreCall(timeout -> timeout.plusMillis(1));

  private CompletableFuture<HttpResponse> run(Supplier<CompletionStage<Integer>> operation) {
    return run(TestLimits.WAIT, operation);
  }

  private CompletableFuture<HttpResponse> run(
      Duration timeout, Supplier<CompletionStage<Integer>> operation) {
    return backendCall
        .run(timeout, operation, status -> HttpResponse.create().withStatus(status))
        .toCompletableFuture();
  }

  @Test
  void responseIsBuiltWhenTheStoreResponds() {
    CompletableFuture<Integer> operation = new CompletableFuture<>();
    CompletableFuture<HttpResponse> response = run(() -> operation);
    assertThat(response).isNotDone();
    operation.complete(200);
    assertThat(response.join().status().intValue()).isEqualTo(200);
  }

  @Test
  void everyKindOfFailureFailsTheStage() {
    assertThat(run(() -> CompletableFuture.failedFuture(new RuntimeException())))
        .isCompletedExceptionally();
    assertThat(
            run(() -> {
              throw new IllegalStateException();
            }))
        .isCompletedExceptionally();
    assertThat(run(() -> null)).isCompletedExceptionally();
    assertThat(run(() -> CompletableFuture.completedFuture(-1))).isCompletedExceptionally();
  }

  @Test
  void callTimesOutIfTheStoreNeverResponds() {
    assertThat(run(Duration.ofMillis(1), CompletableFuture::new))
        .failsWithin(TestLimits.WAIT)
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .withMessageContaining("may still take effect")
        .isInstanceOfSatisfying(
            Refusal.class,
            refusal ->
                assertThat(refusal.problem().type()).isEqualTo(ProblemType.QUORUM_NOT_MET.uri()));
  }
}
