package aitta.cli.transfer;

import aitta.api.ProblemType;
import aitta.api.text.KeyText;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchOptions;
import aitta.client.BatchResult;
import aitta.client.ReadOptions;
import aitta.client.ReadResult;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import aitta.core.model.FieldNames;
import aitta.core.model.Key;
import java.util.ArrayList;
import java.util.List;

/** Reads many keys with as few requests as possible. */
final class BulkReader {
  /** Sees every write that a majority of the owners has, whatever the bucket's defaults are. */
  static final ReadOptions STRICT = ReadOptions.DEFAULT.r("quorum").strictly();

  /** Accepts the response of any one replica. */
  static final ReadOptions ANY = new ReadOptions("one", false, null);

  private BulkReader() {}

  /**
   * Reads the keys in one batch and returns the results in order. If the values are too large for
   * one response, the keys are read individually.
   *
   * @throws TransferException if one key fails
   * @throws AittaException if a whole request fails
   */
  static List<ReadResult> read(AittaClient client, List<Key> keys, ReadOptions options) {
    if (keys.size() > 1) {
      try {
        List<BatchResult> results = batch(client, keys, options);
        if (results.stream().noneMatch(BulkReader::isTooLarge)) {
          return results(keys, results);
        }
      } catch (RefusedException e) {
        if (!isTooLarge(e)) {
          throw e;
        }
      }
    }
    return keys.stream().map(key -> one(client, key, options)).toList();
  }

  /**
   * Returns whether a key can be addressed only in a batch request, because the HTTP API has no URL
   * for it. That applies to list elements, stream entries, and fields whose names are too long for
   * a URL.
   */
  static boolean needsBatch(Key key) {
    return key.isPart() && (!key.partKind().isField() || FieldNames.isLong(key.part()));
  }

  private static List<BatchResult> batch(AittaClient client, List<Key> keys, ReadOptions options) {
    return client.batch(
        keys.stream().map(BatchOperation::get).toList(),
        new BatchOptions(options.r(), null, options.strict(), null));
  }

  private static ReadResult one(AittaClient client, Key key, ReadOptions options) {
    return needsBatch(key)
        ? results(List.of(key), batch(client, List.of(key), options)).get(0)
        : client.get(key, options);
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

  private static boolean isTooLarge(RefusedException refused) {
    return refused.type().orElse(null) == ProblemType.VALUE_TOO_LARGE;
  }
}
