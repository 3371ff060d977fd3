package aitta.client;

import aitta.api.ProblemType;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.RefusedException;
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
 * The read-merge-write loop of {@link AittaClient#update}. Dynamo, SOSP 2007, section 4.4.
 *
 * <p>Each write supersedes only the versions that were read. Versions written in between remain as
 * siblings, and the loop merges again. A strong bucket rejects the stale write instead, and the
 * loop reads again. {@link #compareAndSet} is the variant for strong buckets only.
 */
record ReadMergeWrite(
    AsyncAittaClient client,
    Key key,
    Function<List<Value>, @Nullable Value> merge,
    ReadOptions read,
    WriteOptions write) {
  /**
   * The maximum number of merges per update. On a heavily contended key, any siblings that remain
   * afterwards are left for a later update to merge.
   */
  private static final int MAX_ROUNDS = 8;

  private static final int MAX_ATTEMPTS = 32;
  private static final long MAX_PAUSE_MILLIS = 100;

  CompletionStage<ReadResult> run() {
    return start(1);
  }

  private CompletionStage<ReadResult> start(int round) {
    return client.get(key, read).thenCompose(found -> write(found, round));
  }

  private CompletionStage<ReadResult> write(ReadResult found, int round) {
    Value merged = merge.apply(found.values());
    if (merged == null) {
      return CompletableFuture.completedFuture(found);
    }
    CompletionStage<ReadResult> written = client.putAndGet(key, merged, write.after(found));
    return CompletionStages.composed(
        written,
        now -> {
          boolean hasSiblings = now instanceof ReadResult.Siblings && round < MAX_ROUNDS;
          return hasSiblings ? write(now, round + 1) : CompletableFuture.completedFuture(now);
        },
        failure -> {
          // If other clients have created too many siblings since the read, read again.
          boolean outdated =
              failure instanceof RefusedException refused
                  && refused.type().orElse(null) == ProblemType.TOO_MANY_SIBLINGS;
          return outdated && round < MAX_ROUNDS
              ? start(round + 1)
              : retry(failure, round, this::start);
        });
  }

  /**
   * The loop of {@link AittaClient#compareAndUpdate}, which writes only if the ETag is unchanged.
   */
  CompletionStage<WriteResult> compareAndSet(int round) {
    return client.get(key, read).thenCompose(found -> writeIfUnchanged(found, round));
  }

  private CompletionStage<WriteResult> writeIfUnchanged(ReadResult found, int round) {
    String etag = found instanceof ReadResult.Found one ? one.version().etag() : null;
    Value next = merge.apply(found.values());
    if (next == null) {
      return CompletableFuture.completedFuture(
          new WriteResult(etag, Objects.requireNonNull(found.context())));
    }
    return CompletionStages.composed(
        client.put(key, next, etag == null ? write.ifAbsent() : write.ifMatch(etag)),
        CompletableFuture::completedFuture,
        failure -> retry(failure, round, this::compareAndSet));
  }

  /**
   * Starts the next attempt if {@code failure} is a failed precondition. A short random backoff
   * keeps the same writers from colliding again. The returned stage fails on any other failure, or
   * once the attempt limit is reached.
   */
  private static <T> CompletionStage<T> retry(
      Throwable failure, int number, IntFunction<CompletionStage<T>> round) {
    boolean hasLost =
        failure instanceof PreconditionFailedException lost && !lost.mayHaveTakenEffect();
    if (!hasLost || number >= MAX_ATTEMPTS) {
      return CompletableFuture.failedFuture(failure);
    }
    long bound = Math.min(MAX_PAUSE_MILLIS, 4L * number);
    long pause = ThreadLocalRandom.current().nextLong(bound + 1);
    return CompletableFuture.supplyAsync(
            () -> number, CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS))
        .thenCompose(done -> round.apply(number + 1));
  }
}
