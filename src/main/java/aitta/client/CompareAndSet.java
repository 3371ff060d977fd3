package aitta.client;

import aitta.client.error.PreconditionFailedException;
import aitta.client.transport.CompletionStages;
import aitta.core.model.Key;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The compare-and-set loop of {@link AittaClient#compareAndUpdate}: reads a key, computes a new
 * value, and writes it only if the key has not changed in between.
 */
record CompareAndSet(
    AsyncAittaClient client, Key key, Function<List<Value>, @Nullable Value> change) {
  private static final int MAX_ROUNDS = 32;
  private static final long MAX_PAUSE_MILLIS = 100;

  CompletionStage<WriteResult> run() {
    return round(1);
  }

  private CompletionStage<WriteResult> round(int number) {
    return client
        .get(key)
        .thenCompose(
            found -> {
              Value next = change.apply(found.values());
              if (next == null) {
                return CompletableFuture.completedFuture(
                    new WriteResult(etag(found), Objects.requireNonNull(found.context())));
              }
              return CompletionStages.composed(
                  client.put(key, next, condition(found)),
                  CompletableFuture::completedFuture,
                  failure -> retry(failure, number, this::round));
            });
  }

  /**
   * Starts the next attempt if {@code failure} is a failed precondition. A short random backoff
   * keeps the same writers from colliding again. The returned stage fails on any other failure, or
   * once the attempt limit is reached.
   */
  static <T> CompletionStage<T> retry(
      Throwable failure, int number, IntFunction<CompletionStage<T>> round) {
    boolean hasLost =
        failure instanceof PreconditionFailedException lost && !lost.mayHaveTakenEffect();
    if (!hasLost || number >= MAX_ROUNDS) {
      return CompletableFuture.failedFuture(failure);
    }
    long bound = Math.min(MAX_PAUSE_MILLIS, 4L * number);
    long pause = ThreadLocalRandom.current().nextLong(bound + 1);
    return CompletableFuture.supplyAsync(
            () -> number, CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS))
        .thenCompose(done -> round.apply(number + 1));
  }

  private static WriteOptions condition(ReadResult found) {
    String etag = etag(found);
    return etag == null ? WriteOptions.DEFAULT.ifAbsent() : WriteOptions.DEFAULT.ifMatch(etag);
  }

  private static @Nullable String etag(ReadResult found) {
    return found instanceof ReadResult.Found one ? one.version().etag() : null;
  }
}
