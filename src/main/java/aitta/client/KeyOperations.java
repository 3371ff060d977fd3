package aitta.client;

import aitta.client.error.PreconditionFailedException;
import aitta.client.error.QuorumNotMetException;
import aitta.client.error.RefusedException;
import aitta.client.error.StrongBucketRequiredException;
import aitta.core.model.Key;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The blocking operations on keys, which {@link AittaClient} implements. Code that depends on this
 * interface can be tested with a substitute. Later releases add only default methods.
 *
 * <p>To interrupt a thread cancels its call, which then makes no further attempt.
 */
public interface KeyOperations {
  /** Returns a view that sends further HTTP headers; see {@link AittaClient#withHeaders}. */
  KeyOperations withHeaders(Map<String, String> headers);

  /**
   * Reads a key with the bucket's default options. A missing key is not an error: the result is
   * then {@link ReadResult.Missing}.
   */
  default ReadResult get(Key key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a key with the given quorum and timeout.
   *
   * @throws QuorumNotMetException if too few replicas responded in time
   */
  ReadResult get(Key key, ReadOptions options);

  /**
   * Reads one of the siblings (concurrent versions) of a key. The context of the result covers only
   * that version.
   *
   * @param etag the ETag of the sibling, without quotes
   */
  ReadResult getSibling(Key key, String etag, ReadOptions options);

  /** Overwrites the key, replacing all versions that were acknowledged before this call. */
  default WriteResult put(Key key, Value value) {
    return put(key, value, WriteOptions.DEFAULT);
  }

  /**
   * Writes a value with the given options, such as a quorum, a time to live or a condition.
   *
   * @throws PreconditionFailedException if the condition of a conditional write does not hold
   * @throws StrongBucketRequiredException if the write is conditional or names a field, and the
   *     bucket is eventual
   * @throws QuorumNotMetException if too few replicas responded; the write may still have taken
   *     effect
   */
  WriteResult put(Key key, Value value, WriteOptions options);

  /**
   * Writes a value and returns the resulting state of the key: the value written, or siblings if
   * there were concurrent writes.
   */
  ReadResult putAndGet(Key key, Value value, WriteOptions options);

  /** Deletes a key with the bucket's default options. Succeeds even if the key does not exist. */
  default WriteResult delete(Key key) {
    return delete(key, WriteOptions.DEFAULT);
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  WriteResult delete(Key key, WriteOptions options);

  /**
   * Sets a new time to live, counted from now, for a key in a strong bucket. If the key names a
   * field of a map or set, the time to live applies to the whole map or set.
   *
   * @param ttl the new time to live, or null for the bucket's default
   * @throws RefusedException of type {@code not-found} if the key does not exist
   * @throws StrongBucketRequiredException if the bucket is eventual
   */
  WriteResult touch(Key key, @Nullable Duration ttl);

  /**
   * Atomically increments a counter in a strong bucket. A missing counter starts at zero.
   *
   * <p>If the response is lost, the increment may or may not have been applied, so the client does
   * not retry it. {@link WriteOptions#once} makes retries safe.
   *
   * @param key the key of a counter, of a field of a map, or of a member of a sorted set
   * @param number the amount to add; a negative amount decrements the counter
   * @return the value after this increment
   * @throws RefusedException of type {@code wrong-kind} if the stored value is not a number
   * @throws StrongBucketRequiredException if the bucket is eventual
   */
  default BigDecimal add(Key key, long number) {
    return add(key, BigDecimal.valueOf(number), WriteOptions.DEFAULT);
  }

  /**
   * Increments a counter like {@link #add(Key, long)}, by a decimal amount and with options.
   *
   * @param options must not include a causal context or a condition. A time to live applies only if
   *     this increment creates the counter. If the counter is a field, the time to live instead
   *     extends that of the enclosing map or sorted set.
   */
  BigDecimal add(Key key, BigDecimal number, WriteOptions options);

  /**
   * Reads all fields of an object in a strong bucket, in the byte order of their names. Pages are
   * fetched as the stream is consumed. The stream is empty if there is no such object.
   *
   * @throws IllegalStateException if the key holds a plain value instead of fields
   */
  Stream<Field> fields(Key object);

  /**
   * Reads one page of the fields of an object in a strong bucket, such as the top of a sorted set.
   * The page is empty if there is no such object.
   *
   * @throws StrongBucketRequiredException if the bucket is eventual
   */
  ReadResult.Fields page(Key object, FieldOptions options);

  /**
   * Reads all versions of a key, merges them with {@code merge}, and writes the result. If
   * concurrent writes leave siblings, the client merges and writes again, so no other client's
   * write is lost. The value keeps its expiry, or the latest expiry of its siblings, unless the
   * options set a time to live.
   *
   * <p>The function does not see deleted or expired siblings, so an update undoes a concurrent
   * delete. {@link AittaClient#updateVersions} shows them.
   *
   * @param merge computes the new value from the current values (none, one or several), or returns
   *     null to write nothing. The function may be called more than once and may then see its own
   *     earlier result among the values, so it must be idempotent.
   * @return the resulting state of the key, which has siblings only if concurrent writes continued
   *     through all attempts
   */
  default ReadResult update(Key key, Function<List<Value>, @Nullable Value> merge) {
    return update(key, merge, ReadOptions.DEFAULT, WriteOptions.DEFAULT);
  }

  /**
   * Updates a key like {@link #update(Key, Function)}, with options for the reads and writes.
   *
   * @param write the options for each write. Their causal context or condition is ignored, because
   *     each write uses the context of the preceding read.
   */
  ReadResult update(
      Key key, Function<List<Value>, @Nullable Value> merge, ReadOptions read, WriteOptions write);

  /**
   * Updates a key in a strong bucket by compare-and-set: reads the value, writes the new one only
   * if the key has not changed since, and otherwise starts again. The value keeps its expiry. In an
   * eventual bucket, use {@link #update}.
   *
   * @param change computes the new value from a list that holds the current value, or is empty if
   *     there is none. It returns null to write nothing, and is called once per attempt.
   * @throws StrongBucketRequiredException if the bucket is eventual
   * @throws PreconditionFailedException if every attempt lost the race against another writer
   * @throws QuorumNotMetException if too few replicas responded; the last write may have taken
   *     effect or may take effect later
   */
  default WriteResult compareAndUpdate(Key key, Function<List<Value>, @Nullable Value> change) {
    return compareAndUpdate(key, change, WriteOptions.DEFAULT);
  }

  /**
   * Like {@link #compareAndUpdate(Key, Function)}, with options such as a new time to live. Their
   * condition is ignored.
   */
  WriteResult compareAndUpdate(
      Key key, Function<List<Value>, @Nullable Value> change, WriteOptions write);

  /**
   * Sends many operations in one request. The operations are independent: some may succeed while
   * others fail.
   *
   * @param operations up to 1000 operations; the request and the response are each limited to 16
   *     MiB, or slightly more than one value of the maximum size in base64
   * @return one result per operation, in the same order
   */
  default List<BatchResult> batch(List<BatchOperation> operations) {
    return batch(operations, BatchOptions.DEFAULT);
  }

  List<BatchResult> batch(List<BatchOperation> operations, BatchOptions options);

  /**
   * Executes a batch atomically: either all operations take effect or none does. Other clients
   * never see a partial result, and each operation sees the effects of the earlier ones. If a
   * response is lost, the client retries without applying any write twice.
   *
   * @param operations up to 1000 operations on one strong bucket. Their keys must share a hash tag
   *     (the part in braces, as in {@code cart{anna}}), unless the bucket has the property {@code
   *     together}.
   * @return one result per operation, in the same order
   * @throws PreconditionFailedException if the condition of an operation does not hold; {@code
   *     problem().operation()} is the index of that operation
   * @throws RefusedException if an operation cannot be executed, or the keys may hash to different
   *     ranges
   */
  default List<BatchResult> atomically(List<BatchOperation> operations) {
    return atomically(operations, BatchOptions.DEFAULT);
  }

  List<BatchResult> atomically(List<BatchOperation> operations, BatchOptions options);

  /**
   * Reads a JSON value; see {@link Value#asJson}.
   *
   * @throws IllegalStateException if the key has siblings
   */
  default <T> Optional<T> getJson(Key key, Class<T> type) {
    return get(key).single().map(value -> value.asJson(type));
  }

  /** Overwrites the key with a record or another object; see {@link Value#ofJson}. */
  default WriteResult putJson(Key key, Object document) {
    return putJson(key, document, WriteOptions.DEFAULT);
  }

  default WriteResult putJson(Key key, Object document, WriteOptions options) {
    return put(key, Value.ofJson(document), options);
  }

  /**
   * Like {@link #update(Key, Function)}, for JSON values. Properties that the type lacks are
   * dropped.
   *
   * @return the last result of {@code merge}; empty if that was null
   */
  default <T> Optional<T> updateJson(Key key, Class<T> type, Function<List<T>, @Nullable T> merge) {
    return updateJson(key, type, merge, WriteOptions.DEFAULT);
  }

  default <T> Optional<T> updateJson(
      Key key, Class<T> type, Function<List<T>, @Nullable T> merge, WriteOptions write) {
    AtomicReference<@Nullable T> last = new AtomicReference<>();
    update(
        key,
        values -> {
          T merged = merge.apply(values.stream().map(value -> value.asJson(type)).toList());
          last.set(merged);
          return merged == null ? null : Value.ofJson(merged);
        },
        ReadOptions.DEFAULT,
        write);
    return Optional.ofNullable(last.get());
  }
}
