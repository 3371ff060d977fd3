package aitta.cli.transfer;

import aitta.api.ProblemType;
import aitta.api.text.KeyText;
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

/** Reads many keys with as few requests as possible. */
final class BulkReader {
  private BulkReader() {}

  /**
   * Reads the keys in one batch and returns the results in order. If the values are too large for
   * one response, the keys are read individually.
   *
   * @return a stage that fails with a {@link TransferException} if one key fails, or with an {@link
   *     AittaException} if a whole request fails
   */
  static CompletionStage<List<ReadResult>> read(AsyncAittaClient client, List<Key> keys) {
    if (keys.size() == 1) {
      return one(client, keys.get(0)).thenApply(List::of);
    }
    List<BatchOperation> gets = keys.stream().map(BatchOperation::get).toList();
    return client
        .batch(gets)
        .handle(
            (results, failure) -> {
              boolean isTooLarge =
                  failure == null
                      ? results.stream().anyMatch(BulkReader::isTooLarge)
                      : isTooLarge(failure);
              if (failure == null && !isTooLarge) {
                return CompletableFuture.completedFuture(results(keys, results));
              }
              return isTooLarge
                  ? oneByOne(client, keys)
                  : CompletableFuture.<List<ReadResult>>failedFuture(failure);
            })
        .thenCompose(next -> next);
  }

  /**
   * Returns whether a key can be addressed only in a batch request, because the HTTP API has no URL
   * for it. That applies to list elements, stream entries, and fields whose names are too long for
   * a URL.
   */
  static boolean needsBatch(Key key) {
    return key.isPart() && (!key.partKind().isField() || FieldNames.isLong(key.part()));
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

  /** Returns whether the read failed because the value did not fit into the batch response. */
  private static boolean isTooLarge(BatchResult result) {
    return result instanceof BatchResult.Failed failed && isTooLarge(failed.problem());
  }

  private static boolean isTooLarge(Throwable failure) {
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
