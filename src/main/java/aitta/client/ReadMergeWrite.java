package aitta.client;

import aitta.api.ProblemType;
import aitta.client.error.RefusedException;
import aitta.client.transport.CompletionStages;
import aitta.core.model.Key;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The read-merge-write loop of {@link AittaClient#update}. Dynamo, SOSP 2007, section 4.4.
 *
 * <p>Each write supersedes only the versions that were read. Versions written in between remain as
 * siblings, and the loop merges again. A strong bucket rejects the stale write instead, and the
 * loop reads again.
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
              : CompareAndSet.retry(failure, round, this::start);
        });
  }
}
