package aitta.client;

import aitta.api.ExplainReport;
import aitta.client.error.AittaException;
import aitta.client.transport.HttpCall;
import aitta.core.model.Key;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The non-blocking counterpart of {@link AittaClient} for operations on keys. Each method
 * immediately returns a stage that completes by the client's deadline, exceptionally with an {@link
 * AittaException} if the call failed. This class is thread-safe.
 *
 * <p>Dependent stages and merge functions run on the {@linkplain ClientBuilder#executor client's
 * executor}, or on a thread that waits for the result. To give up a call, use {@code cancel} or
 * {@code orTimeout} on the returned stage's {@code toCompletableFuture()}. The call then makes no
 * further attempt, but a write that has reached a node may still take effect. Until that write has
 * expired, this client holds back further writes to the same object. A dependent stage does not
 * cancel its call.
 */
public final class AsyncAittaClient {
  private final Caller caller;

  AsyncAittaClient(Caller caller) {
    this.caller = caller;
  }

  public CompletionStage<ReadResult> get(Key key) {
    return get(key, ReadOptions.DEFAULT);
  }

  public CompletionStage<ReadResult> get(Key key, ReadOptions options) {
    return caller.send(ObjectRequests.read(key, options), ResultParser::toRead);
  }

  /** Reads one sibling of a key; see {@link AittaClient#getSibling}. */
  public CompletionStage<ReadResult> getSibling(Key key, String etag, ReadOptions options) {
    return caller.send(ObjectRequests.sibling(key, etag, options), ResultParser::toRead);
  }

  public CompletionStage<WriteResult> put(Key key, Value value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  public CompletionStage<WriteResult> put(Key key, Value value, WriteOptions options) {
    return caller.send(ObjectRequests.put(key, value, options, false), ResultParser::toWritten);
  }

  /**
   * Writes a value and returns the resulting state of the key: the value written, or siblings if
   * there were concurrent writes.
   */
  public CompletionStage<ReadResult> putAndGet(Key key, Value value, WriteOptions options) {
    return caller.send(
        ObjectRequests.put(key, value, options, true), ResultParser::toStateAfterWrite);
  }

  public CompletionStage<WriteResult> delete(Key key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  public CompletionStage<WriteResult> delete(Key key, WriteOptions options) {
    return caller.send(ObjectRequests.delete(key, options), ResultParser::toWritten);
  }

  /** Sets a new time to live in a strong bucket; see {@link AittaClient#touch}. */
  public CompletionStage<WriteResult> touch(Key key, @Nullable Duration ttl) {
    return caller.send(ObjectRequests.touch(key, ttl), ResultParser::toWritten);
  }

  /** Increments a counter in a strong bucket; see {@link AittaClient#add}. */
  public CompletionStage<BigDecimal> add(Key key, long number) {
    return add(key, BigDecimal.valueOf(number), WriteOptions.DEFAULT);
  }

  public CompletionStage<BigDecimal> add(Key key, BigDecimal number, WriteOptions options) {
    return caller.send(ObjectRequests.add(key, number, options), ResultParser::toNumber);
  }

  /** Reads one page of the fields of a map, set or sorted set; see {@link AittaClient#page}. */
  public CompletionStage<ReadResult.Fields> page(Key object, FieldOptions options) {
    return caller.send(options.call(object), ResultParser::toFields);
  }

  /** Reads, merges and writes until no siblings are left; see {@link AittaClient#update}. */
  public CompletionStage<ReadResult> update(Key key, Function<List<Value>, @Nullable Value> merge) {
    return update(key, merge, ReadOptions.DEFAULT, WriteOptions.DEFAULT);
  }

  /**
   * Updates a key like {@link #update(Key, Function)}, with options for the reads and writes.
   *
   * @param write the options for each write. Their causal context or condition is ignored, because
   *     each write uses the context of the preceding read.
   */
  public CompletionStage<ReadResult> update(
      Key key, Function<List<Value>, @Nullable Value> merge, ReadOptions read, WriteOptions write) {
    return caller.start(operation ->
        new ReadMergeWrite(operation, key, found -> merge.apply(found.values()), read, write)
            .update(1));
  }

  /** Updates a key with a function that sees deletes; see {@link AittaClient#updateVersions}. */
  public CompletionStage<ReadResult> updateVersions(
      Key key,
      Function<List<StoredVersion>, @Nullable Value> merge,
      ReadOptions read,
      WriteOptions write) {
    return caller.start(operation ->
        new ReadMergeWrite(
                operation, key, found -> merge.apply(ReadMergeWrite.versionsOf(found)), read, write)
            .update(1));
  }

  /**
   * Updates a key in a strong bucket by compare-and-set; see {@link AittaClient#compareAndUpdate}.
   */
  public CompletionStage<WriteResult> compareAndUpdate(
      Key key, Function<List<Value>, @Nullable Value> change) {
    return compareAndUpdate(key, change, WriteOptions.DEFAULT);
  }

  public CompletionStage<WriteResult> compareAndUpdate(
      Key key, Function<List<Value>, @Nullable Value> change, WriteOptions write) {
    return caller.start(operation ->
        new ReadMergeWrite(
                operation, key, found -> change.apply(found.values()), ReadOptions.DEFAULT, write)
            .compareAndSet(1));
  }

  /** Sends many operations in one request; see {@link AittaClient#batch}. */
  public CompletionStage<List<BatchResult>> batch(List<BatchOperation> operations) {
    return batch(operations, BatchOptions.DEFAULT);
  }

  public CompletionStage<List<BatchResult>> batch(
      List<BatchOperation> operations, BatchOptions options) {
    return caller.start(operation -> new BatchSender(operation, operations, options).run());
  }

  /** Executes a batch atomically; see {@link AittaClient#atomically}. */
  public CompletionStage<List<BatchResult>> atomically(List<BatchOperation> operations) {
    return atomically(operations, BatchOptions.DEFAULT);
  }

  public CompletionStage<List<BatchResult>> atomically(
      List<BatchOperation> operations, BatchOptions options) {
    List<BatchOperation> all = List.copyOf(operations);
    List<String> ids = new ArrayList<>(all.size());
    for (BatchOperation one : all) {
      boolean isRead = one instanceof BatchOperation.Get;
      WriteOptions write = one.options();
      ids.add(isRead ? null : (write.id() == null ? write.once() : write).idOfCall());
    }
    HttpCall call = BatchCodec.atomic(all, ids, options);
    return caller.send(call, (sent, reply) -> BatchCodec.results(sent, reply, all));
  }

  /**
   * Returns the versions of a key that each owner and fallback node holds, without merging them.
   */
  public CompletionStage<ExplainReport> explain(Key key) {
    HttpCall call = ObjectRequests.explain(key);
    return caller.fetch(call, ExplainReport.class);
  }
}
