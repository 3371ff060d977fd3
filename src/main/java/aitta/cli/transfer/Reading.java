package aitta.cli.transfer;

import aitta.api.KeyText;
import aitta.api.ProblemType;
import aitta.client.AsyncAittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.ReadResult;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Reads many keys at once. */
final class Reading {
  private Reading() {}

  /**
   * Values of the keys, in order. Keys whose values exceed one answer are read one by one.
   *
   * @return fails with a {@link TransferException}, or an {@link AittaException} that concerns no
   *     single key
   */
  static CompletionStage<List<ReadResult>> of(AsyncAittaClient client, List<Key> keys) {
    if (keys.size() == 1) {
      return one(client, keys.get(0)).thenApply(List::of);
    }
    List<BatchOperation> gets = keys.stream().map(BatchOperation::get).toList();
    return client
        .batch(gets)
        .handle(
            (results, failure) -> {
              boolean isTooMuch =
                  failure == null
                      ? results.stream().anyMatch(Reading::isTooMuch)
                      : isTooMuch(failure);
              if (failure == null && !isTooMuch) {
                return CompletableFuture.completedFuture(results(keys, results));
              }
              return isTooMuch
                  ? oneByOne(client, keys)
                  : CompletableFuture.<List<ReadResult>>failedFuture(failure);
            })
        .thenCompose(next -> next);
  }

  /** Whether only a batch can name a key: a part of a list or stream, or a long field. */
  static boolean needsBatch(Key key) {
    return key.isPart() && (!key.kind().isField() || FieldNames.isLong(key.part()));
  }

  private static CompletionStage<ReadResult> one(AsyncAittaClient client, Key key) {
    return needsBatch(key)
        ? client
            .batch(List.of(BatchOperation.get(key)))
            .thenApply(results -> results(List.of(key), results).get(0))
        : client.get(key);
  }

  private static List<ReadResult> results(List<Key> keys, List<BatchResult> results) {
    List<ReadResult> found = new ArrayList<>(keys.size());
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof BatchResult.Failed failed) {
        throw new TransferException(KeyText.encode(keys.get(i).name()), failed.problem());
      }
      found.add(((BatchResult.Read) results.get(i)).result());
    }
    return found;
  }

  /** Whether the answer had no room for the value. */
  private static boolean isTooMuch(BatchResult result) {
    return result instanceof BatchResult.Failed failed && isTooMuch(failed.problem());
  }

  private static boolean isTooMuch(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof RefusedException refused
        && refused.type().orElse(null) == ProblemType.VALUE_TOO_LARGE;
  }

  private static CompletableFuture<List<ReadResult>> oneByOne(
      AsyncAittaClient client, List<Key> keys) {
    CompletableFuture<List<ReadResult>> all =
        CompletableFuture.completedFuture(new ArrayList<>(keys.size()));
    for (Key key : keys) {
      all =
          all.thenCompose(
              found ->
                  one(client, key)
                      .thenApply(
                          result -> {
                            found.add(result);
                            return found;
                          }));
    }
    return all;
  }
}
