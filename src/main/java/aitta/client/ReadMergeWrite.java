package aitta.client;

import aitta.api.ProblemType;
import aitta.client.error.RefusedException;
import aitta.client.transport.CompletionStages;
import aitta.core.model.Key;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Loop of read, merge and write. Dynamo, SOSP 2007, section 4.4. Each write supersedes only what
 * was read. Versions written in between stay as siblings, and the loop merges again. A strong
 * bucket refuses the write instead, and the loop reads again.
 */
record ReadMergeWrite(
    AsyncAittaClient client,
    Key key,
    Function<List<Value>, Value> merge,
    ReadOptions read,
    WriteOptions write) {
  /** Limit for very busy keys; the last siblings are left to the next reader. */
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
          // Others have written too much since the read: read again.
          boolean outdated =
              failure instanceof RefusedException refused
                  && refused.type().orElse(null) == ProblemType.TOO_MANY_SIBLINGS;
          return outdated && round < MAX_ROUNDS
              ? start(round + 1)
              : CompareAndSet.retry(failure, round, this::start);
        });
  }
}
