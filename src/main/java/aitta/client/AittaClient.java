package aitta.client;

import aitta.api.ExplainReport;
import aitta.client.error.AittaException;
import aitta.client.error.CursorExpiredException;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.QuorumNotMetException;
import aitta.client.error.RefusedException;
import aitta.client.error.StrongBucketRequiredException;
import aitta.client.transport.CompletionStages;
import aitta.client.transport.Dispatcher;
import aitta.core.model.Key;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client for an Aitta cluster. Each call returns its result by the client's deadline or
 * throws an {@link AittaException}. This class is thread-safe, and one instance per program is
 * enough.
 *
 * <pre>{@code
 * try (AittaClient client = AittaClient.of("http://127.0.0.1:8080", "http://127.0.0.1:8081")) {
 *   Key rye = Key.of("barn", "rye");
 *   client.put(rye, Value.text("twelve sacks"));
 *   client.get(rye).single().map(Value::asText); // twelve sacks
 *   client.delete(rye);
 * }
 * }</pre>
 *
 * <p><b>Eventual buckets</b>, the default, accept writes even during a network partition. A key can
 * therefore have several versions after concurrent writes ({@link ReadResult.Siblings}), and {@link
 * #update} merges them. This shopping cart loses no article, even if several clients write
 * concurrently:
 *
 * <pre>{@code
 * Set<String> union(List<Value> versions) {
 *   Set<String> articles = new TreeSet<>();
 *   versions.forEach(version -> version.asText().lines().forEach(articles::add));
 *   return articles;
 * }
 *
 * void addToCart(AittaClient client, Key cart, String article) {
 *   client.update(cart, versions -> {
 *     Set<String> articles = union(versions);
 *     articles.add(article);
 *     return Value.text(String.join("\n", articles));
 *   });
 * }
 * }</pre>
 *
 * <p><b>Strong buckets</b> are linearizable and never have siblings. Operations whose result
 * depends on the current state need one: {@linkplain Field fields}, {@link #add}, {@link #touch},
 * {@link #compareAndUpdate} and conditional writes. In an eventual bucket they throw {@link
 * StrongBucketRequiredException}. This session expires half an hour after its last use:
 *
 * <pre>{@code
 * void prepareSessions(AittaClient client) {
 *   client.buckets().createStrong("sessions");
 *   client.buckets().change("sessions", BucketChange.nothing().ttl(Duration.ofMinutes(30)));
 * }
 *
 * void saveSession(AittaClient client, String id, String user) {
 *   client.put(Key.of("sessions", id), Value.text(user));
 * }
 *
 * Optional<String> useSession(AittaClient client, String id) {
 *   Key key = Key.of("sessions", id);
 *   Optional<String> user = client.get(key).single().map(Value::asText);
 *   if (user.isPresent()) {
 *     client.touch(key, Duration.ofMinutes(30));
 *   }
 *   return user;
 * }
 * }</pre>
 */
public final class AittaClient implements AutoCloseable {
  private final AsyncAittaClient async;
  private final Buckets buckets;
  private final Cluster cluster;
  private final Dispatcher dispatcher;
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

  AittaClient(Dispatcher dispatcher) {
    this.async = new AsyncAittaClient(dispatcher);
    this.buckets = new Buckets(dispatcher);
    this.cluster = new Cluster(dispatcher);
    this.dispatcher = dispatcher;
  }

  /**
   * Creates a client with default settings.
   *
   * @param nodes the URLs of one or more nodes, such as {@code http://127.0.0.1:8080}
   */
  public static AittaClient of(String... nodes) {
    ClientBuilder builder = builder();
    for (String node : nodes) {
      builder.node(node);
    }
    return builder.build();
  }

  public static ClientBuilder builder() {
    return new ClientBuilder();
  }

  /** Returns a non-blocking view of this client, which shares its connections and settings. */
  public AsyncAittaClient async() {
    return async;
  }

  /**
   * Returns the operations on buckets: listing buckets, configuring them, and listing or deleting
   * their keys.
   */
  public Buckets buckets() {
    return buckets;
  }

  /** Returns the operations that inspect and administer the cluster. */
  public Cluster cluster() {
    return cluster;
  }

  /**
   * Reads a key with the bucket's default options. A missing key is not an error: the result is
   * then {@link ReadResult.Missing}.
   */
  public ReadResult get(Key key) {
    return CompletionStages.await(async.get(key));
  }

  /**
   * Reads a key with the given quorum and timeout.
   *
   * @throws QuorumNotMetException if too few replicas responded in time
   */
  public ReadResult get(Key key, ReadOptions options) {
    return CompletionStages.await(async.get(key, options));
  }

  /**
   * Reads one of the siblings (concurrent versions) of a key. The context of the result covers only
   * that version.
   *
   * @param etag the ETag of the sibling, without quotes
   */
  public ReadResult getSibling(Key key, String etag, ReadOptions options) {
    return CompletionStages.await(async.getSibling(key, etag, options));
  }

  /** Overwrites the key, replacing all versions that were acknowledged before this call. */
  public WriteResult put(Key key, Value value) {
    return CompletionStages.await(async.put(key, value));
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
  public WriteResult put(Key key, Value value, WriteOptions options) {
    return CompletionStages.await(async.put(key, value, options));
  }

  /**
   * Writes a value and returns the resulting state of the key: the value written, or siblings if
   * there were concurrent writes.
   */
  public ReadResult putAndGet(Key key, Value value, WriteOptions options) {
    return CompletionStages.await(async.putAndGet(key, value, options));
  }

  /** Deletes a key with the bucket's default options. Succeeds even if the key does not exist. */
  public WriteResult delete(Key key) {
    return CompletionStages.await(async.delete(key));
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  public WriteResult delete(Key key, WriteOptions options) {
    return CompletionStages.await(async.delete(key, options));
  }

  /**
   * Sets a new time to live, counted from now, for a key in a strong bucket. If the key names a
   * field of a map or set, the time to live applies to the whole map or set.
   *
   * @param ttl the new time to live, or null for the bucket's default
   * @throws RefusedException of type {@code not-found} if the key does not exist
   * @throws StrongBucketRequiredException if the bucket is eventual
   */
  public WriteResult touch(Key key, @Nullable Duration ttl) {
    return CompletionStages.await(async.touch(key, ttl));
  }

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
  public BigDecimal add(Key key, long number) {
    return CompletionStages.await(async.add(key, number));
  }

  /**
   * Increments a counter like {@link #add(Key, long)}, by a decimal amount and with options.
   *
   * @param options must not include a causal context or a condition. A time to live applies only if
   *     this increment creates the counter. If the counter is a field, the time to live instead
   *     extends that of the enclosing map or sorted set.
   */
  public BigDecimal add(Key key, BigDecimal number, WriteOptions options) {
    return CompletionStages.await(async.add(key, number, options));
  }

  /**
   * Reads all fields of an object in a strong bucket, in the byte order of their names. Pages are
   * fetched as the stream is consumed. The stream is empty if there is no such object.
   *
   * @throws IllegalStateException if the key holds a plain value instead of fields
   */
  public Stream<Field> fields(Key object) {
    ReadResult found = get(object);
    if (found instanceof ReadResult.Missing) {
      return Stream.empty();
    }
    if (!(found instanceof ReadResult.Fields first)) {
      throw new IllegalStateException(
          "the object has a value instead of fields; read it with get()");
    }
    FieldOptions options = FieldOptions.of(first.kind());
    Listing<Field> others =
        new Listing<>(
            cursor ->
                async
                    .page(object, options.after(cursor == null ? first.next() : cursor))
                    .thenApply(page -> new Listing.Page<>(page.fields(), page.next())));
    return first.next() == null
        ? first.fields().stream()
        : Stream.concat(first.fields().stream(), StreamSupport.stream(others, false));
  }

  /**
   * Reads one page of the fields of an object in a strong bucket, such as the top of a sorted set.
   * The page is empty if there is no such object.
   *
   * @throws StrongBucketRequiredException if the bucket is eventual
   */
  public ReadResult.Fields page(Key object, FieldOptions options) {
    return CompletionStages.await(async.page(object, options));
  }

  /**
   * Reads all versions of a key, merges them with {@code merge}, and writes the result. If
   * concurrent writes leave siblings, the client merges and writes again, so no other client's
   * write is lost.
   *
   * @param merge computes the new value from the current values (none, one or several), or returns
   *     null to write nothing. The function may be called more than once and may then see its own
   *     earlier result among the values, so it must be idempotent.
   * @return the resulting state of the key, which has siblings only if concurrent writes continued
   *     through all attempts
   */
  public ReadResult update(Key key, Function<List<Value>, @Nullable Value> merge) {
    return CompletionStages.await(async.update(key, merge));
  }

  /**
   * Updates a key like {@link #update(Key, Function)}, with options for the reads and writes.
   *
   * @param write the options for each write. Their causal context or condition is ignored, because
   *     each write uses the context of the preceding read.
   */
  public ReadResult update(
      Key key, Function<List<Value>, @Nullable Value> merge, ReadOptions read, WriteOptions write) {
    return CompletionStages.await(async.update(key, merge, read, write));
  }

  /**
   * Updates a key in a strong bucket by compare-and-set: reads the value, writes the new one only
   * if the key has not changed since, and otherwise starts again. In an eventual bucket, use {@link
   * #update}.
   *
   * @param change computes the new value from a list that holds the current value, or is empty if
   *     there is none. It returns null to write nothing, and is called once per attempt.
   * @throws StrongBucketRequiredException if the bucket is eventual
   * @throws PreconditionFailedException if every attempt lost the race against another writer
   * @throws QuorumNotMetException if too few replicas responded; the last write may have taken
   *     effect or may take effect later
   */
  public WriteResult compareAndUpdate(Key key, Function<List<Value>, @Nullable Value> change) {
    return CompletionStages.await(async.compareAndUpdate(key, change));
  }

  /**
   * Sends many operations in one request. The operations are independent: some may succeed while
   * others fail.
   *
   * @param operations up to 1000 operations; the request and the response are each limited to 16
   *     MiB
   * @return one result per operation, in the same order
   */
  public List<BatchResult> batch(List<BatchOperation> operations) {
    return CompletionStages.await(async.batch(operations));
  }

  public List<BatchResult> batch(List<BatchOperation> operations, BatchOptions options) {
    return CompletionStages.await(async.batch(operations, options));
  }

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
  public List<BatchResult> atomically(List<BatchOperation> operations) {
    return CompletionStages.await(async.atomically(operations));
  }

  public List<BatchResult> atomically(List<BatchOperation> operations, BatchOptions options) {
    return CompletionStages.await(async.atomically(operations, options));
  }

  /** Watches a bucket from now on; see {@link #watch(String, WatchOptions)}. */
  public Flow.Publisher<FeedEvent> watch(String bucket) {
    return watch(bucket, WatchOptions.DEFAULT);
  }

  /**
   * Returns a publisher of the changes in a bucket. Each subscriber gets its own change feed. If a
   * node fails, the feed resumes on another node and may deliver some changes again. The first
   * {@link FeedEvent.Mark} arrives immediately, and no change after it is missed.
   *
   * <p>The subscription fails with an {@link AittaException} if no node is reachable at the start,
   * and with a {@link RefusedException} whenever the cluster rejects the feed, for example with a
   * {@link CursorExpiredException} if the cursor is too old. Subscribers are called on a thread of
   * the HTTP client and must not block.
   */
  public Flow.Publisher<FeedEvent> watch(String bucket, WatchOptions options) {
    return watch(bucket, options, Watch.DEFAULT_IDLE_TIMEOUT);
  }

  /**
   * Watches a bucket with a custom idle timeout, for tests.
   *
   * @param idleTimeout how long a connection may deliver nothing before the client reconnects
   */
  Flow.Publisher<FeedEvent> watch(String bucket, WatchOptions options, Duration idleTimeout) {
    options.call(bucket); // Fails fast if the bucket name is invalid.
    return subscriber -> {
      Watch watch = new Watch(dispatcher, bucket, options, subscriber, idleTimeout);
      watches.add(watch);
      watch.end().thenRun(() -> watches.remove(watch));
      watch.start();
    };
  }

  /**
   * Returns a blocking iterator over the changes in a bucket from now on; see {@link
   * #watch(String)}.
   */
  public Changes changes(String bucket) {
    return changes(bucket, WatchOptions.DEFAULT);
  }

  /**
   * Returns a blocking iterator over the changes in a bucket; see {@link #watch(String,
   * WatchOptions)}.
   */
  public Changes changes(String bucket, WatchOptions options) {
    return new Changes(watch(bucket, options));
  }

  /**
   * Returns the versions of a key that each owner and fallback node holds, without merging them.
   * Intended for debugging.
   */
  public ExplainReport explain(Key key) {
    return CompletionStages.await(async.explain(key));
  }

  /**
   * Closes the client: new calls are rejected and all open change feeds fail. Calls in progress
   * complete normally, and idle connections close by themselves.
   */
  @Override
  public void close() {
    async.close();
    watches.forEach(watch -> watch.stop(new IllegalStateException("this client is closed")));
  }
}
