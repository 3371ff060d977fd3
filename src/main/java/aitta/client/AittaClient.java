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

/**
 * Client of an Aitta cluster. Each call blocks until its result or the client's deadline, and fails
 * with an {@link AittaException}. Safe for use by many threads; one per program is enough.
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
 * <p><b>Eventual buckets</b>, the default, accept writes even during a network partition. A key
 * therefore has several versions after concurrent writes ({@link ReadResult.Siblings}), and {@link
 * #update} merges them. This shopping cart loses no article, whoever writes at the same time:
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
   * @param nodes addresses of one node or more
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

  /** Non-blocking version of this client. */
  public AsyncAittaClient async() {
    return async;
  }

  /** Operations on buckets: their names, properties and keys. */
  public Buckets buckets() {
    return buckets;
  }

  /** Reports and administration of the cluster. */
  public Cluster cluster() {
    return cluster;
  }

  public ReadResult get(Key key) {
    return CompletionStages.await(async.get(key));
  }

  public ReadResult get(Key key, ReadOptions options) {
    return CompletionStages.await(async.get(key, options));
  }

  /**
   * Reads one of several siblings. The context covers only that version.
   *
   * @param etag without quotes
   */
  public ReadResult getSibling(Key key, String etag, ReadOptions options) {
    return CompletionStages.await(async.getSibling(key, etag, options));
  }

  /** Overwrites the key: replaces all versions acknowledged before. */
  public WriteResult put(Key key, Value value) {
    return CompletionStages.await(async.put(key, value));
  }

  /**
   * Writes with options.
   *
   * @throws PreconditionFailedException if the condition of a conditional write does not hold
   * @throws StrongBucketRequiredException if the write is conditional or names a field, and the
   *     bucket is eventual
   * @throws QuorumNotMetException if too few replicas answered; the write may have taken effect
   */
  public WriteResult put(Key key, Value value, WriteOptions options) {
    return CompletionStages.await(async.put(key, value, options));
  }

  /**
   * Writes, and returns the state after the write: the value written, or siblings if there were
   * concurrent writes.
   */
  public ReadResult putAndGet(Key key, Value value, WriteOptions options) {
    return CompletionStages.await(async.putAndGet(key, value, options));
  }

  public WriteResult delete(Key key) {
    return CompletionStages.await(async.delete(key));
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  public WriteResult delete(Key key, WriteOptions options) {
    return CompletionStages.await(async.delete(key, options));
  }

  /**
   * Sets a new time to live, counted from now, for an object in a strong bucket. The key of a field
   * stands for its whole object.
   *
   * @param ttl null for the bucket's default
   * @throws RefusedException of type {@code not-found} if the object does not exist
   * @throws StrongBucketRequiredException if the bucket is eventual
   */
  public WriteResult touch(Key key, Duration ttl) {
    return CompletionStages.await(async.touch(key, ttl));
  }

  /**
   * Atomically increments a counter in a strong bucket. A missing counter starts at zero.
   *
   * <p>If the response is lost, the increment may or may not have been applied, so the client does
   * not retry it. {@link WriteOptions#once} makes retries safe.
   *
   * @param key of a counter, of a field of a map, or of a member of a sorted set
   * @param number negative to decrement
   * @return the value after this increment
   * @throws RefusedException of type {@code wrong-kind} if the stored value is not a number
   * @throws StrongBucketRequiredException if the bucket is eventual
   */
  public BigDecimal add(Key key, long number) {
    return CompletionStages.await(async.add(key, number));
  }

  /**
   * Like {@link #add(Key, long)}, with options.
   *
   * @param options without a basis. The time to live applies if this increment creates the counter.
   *     For a field, it extends the time to live of the whole object.
   */
  public BigDecimal add(Key key, BigDecimal number, WriteOptions options) {
    return CompletionStages.await(async.add(key, number, options));
  }

  /**
   * Reads all fields of an object in a strong bucket, in the byte order of their names. Pages are
   * fetched as the stream is read. The stream is empty if there is no such object.
   *
   * @throws IllegalStateException if the object has a value instead
   */
  public Stream<Field> fields(Key object) {
    ReadResult found = get(object);
    if (found instanceof ReadResult.Missing) {
      return Stream.empty();
    }
    if (!(found instanceof ReadResult.Fields first)) {
      throw new IllegalStateException("the object has a value, and no fields");
    }
    FieldOptions options = FieldOptions.of(first.kind());
    Listing<ReadResult.Fields, Field> others =
        new Listing<>(
            cursor -> async.page(object, options.after(cursor == null ? first.next() : cursor)),
            ReadResult.Fields::fields,
            ReadResult.Fields::next);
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
   * Reads all versions, merges them, and writes the result. Repeats this if concurrent writes have
   * left siblings. No write of others is lost.
   *
   * @param merge computes the new value from all present values (none, one, or several); null
   *     leaves all as it is. May be called more than once, and may then find its own result among
   *     the values, so merging the same value again must change nothing.
   * @return the state afterwards; siblings only after too many concurrent writes
   */
  public ReadResult update(Key key, Function<List<Value>, Value> merge) {
    return CompletionStages.await(async.update(key, merge));
  }

  /**
   * Like {@link #update(Key, Function)}, with options.
   *
   * @param write its basis is ignored: each write supersedes what was read
   */
  public ReadResult update(
      Key key, Function<List<Value>, Value> merge, ReadOptions read, WriteOptions write) {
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
   * @throws PreconditionFailedException if other writers were faster too many times
   * @throws QuorumNotMetException if too few replicas answered; the last write may have taken
   *     effect, or may still
   */
  public WriteResult compareAndUpdate(Key key, Function<List<Value>, Value> change) {
    return CompletionStages.await(async.compareAndUpdate(key, change));
  }

  /**
   * Sends many operations in one request. They are independent: some may succeed while others fail.
   *
   * @param operations up to 1000; request and answer up to 16 MiB each
   * @return one result per operation, in the same order
   */
  public List<BatchResult> batch(List<BatchOperation> operations) {
    return CompletionStages.await(async.batch(operations));
  }

  public List<BatchResult> batch(List<BatchOperation> operations, BatchOptions options) {
    return CompletionStages.await(async.batch(operations, options));
  }

  /**
   * Carries out all operations as one step, or none of them. Nobody sees a part, and each sees
   * those before it. A repetition after a lost answer does nothing twice.
   *
   * @param operations on one bucket that is strong, and on keys with a common part in braces, such
   *     as {@code cart{anna}}; a bucket that keeps its keys together takes any. Up to 1000
   * @return one result per operation, in the same order
   * @throws PreconditionFailedException if the condition of one does not hold; its problem names
   *     the operation
   * @throws RefusedException if one can't be done, or the keys may lie apart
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
   * Publishes what changes in a bucket, to each subscriber in a feed of its own. Where a node
   * fails, the feed goes on through another one, and may repeat some changes. Nothing is missed
   * after the first {@link FeedEvent.Mark}, which comes at once.
   *
   * <p>It ends with an {@link AittaException} if no node can be reached at first, and with a {@link
   * RefusedException} whenever the cluster refuses it: a {@link CursorExpiredException} after too
   * long an absence. Subscribers are called on a thread of the HTTP client and must not block.
   */
  public Flow.Publisher<FeedEvent> watch(String bucket, WatchOptions options) {
    return watch(bucket, options, Watch.PATIENCE);
  }

  /**
   * @param patience silence after which a node counts as gone
   */
  Flow.Publisher<FeedEvent> watch(String bucket, WatchOptions options, Duration patience) {
    options.call(bucket); // a wrong name fails here
    return subscriber -> {
      Watch watch = new Watch(dispatcher, bucket, options, subscriber, patience);
      watches.add(watch);
      watch.end().thenRun(() -> watches.remove(watch));
      watch.start();
    };
  }

  /** Like {@link #watch(String)}, for a thread that waits for each change. */
  public Changes changes(String bucket) {
    return changes(bucket, WatchOptions.DEFAULT);
  }

  /** Like {@link #watch(String, WatchOptions)}, for a thread that waits for each change. */
  public Changes changes(String bucket, WatchOptions options) {
    return new Changes(watch(bucket, options));
  }

  /** Returns the state of a key on each owner and fallback node, not merged. */
  public ExplainReport explain(Key key) {
    return CompletionStages.await(async.explain(key));
  }

  /**
   * Rejects new calls, and ends what watches a bucket. Running calls complete; idle connections
   * close on their own.
   */
  @Override
  public void close() {
    async.close();
    watches.forEach(watch -> watch.stop(new IllegalStateException("this client is closed")));
  }
}
