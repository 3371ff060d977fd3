package aitta.client;

import aitta.api.ExplainReport;
import aitta.client.error.AittaException;
import aitta.client.error.CursorExpiredException;
import aitta.client.error.RefusedException;
import aitta.client.error.StrongBucketRequiredException;
import aitta.client.transport.CompletionStages;
import aitta.core.model.Key;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client for an Aitta cluster. Each call returns its result or throws an {@link
 * AittaException} by the client's deadline, unless it {@linkplain
 * ClientBuilder#awaitAbandonedWrites waits for an abandoned write}. This class is thread-safe, and
 * one instance per program is enough.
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
public final class AittaClient implements KeyOperations, AutoCloseable {
  private final Caller caller;
  private final AsyncAittaClient blocking;
  private final Set<Watch> watches;

  AittaClient(Caller caller, Set<Watch> watches) {
    this.caller = caller;
    this.blocking = new AsyncAittaClient(caller.blocking());
    this.watches = watches;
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
    return new AsyncAittaClient(caller);
  }

  /**
   * Returns a view that sends further HTTP headers with each request, such as {@code traceparent}.
   * A view is cheap enough to create for one call. It shares this client's connections, so closing
   * either closes both.
   *
   * @throws IllegalArgumentException if a name is invalid, or the client sets that header itself
   */
  @Override
  public AittaClient withHeaders(Map<String, String> headers) {
    return new AittaClient(caller.withHeaders(headers), watches);
  }

  /**
   * Returns the operations on buckets: listing buckets, configuring them, and listing or deleting
   * their keys.
   */
  public Buckets buckets() {
    return new Buckets(caller.blocking());
  }

  /** Returns the operations that inspect and administer the cluster. */
  public Cluster cluster() {
    return new Cluster(caller);
  }

  @Override
  public ReadResult get(Key key, ReadOptions options) {
    return CompletionStages.await(blocking.get(key, options));
  }

  @Override
  public ReadResult getSibling(Key key, String etag, ReadOptions options) {
    return CompletionStages.await(blocking.getSibling(key, etag, options));
  }

  @Override
  public WriteResult put(Key key, Value value, WriteOptions options) {
    return CompletionStages.await(blocking.put(key, value, options));
  }

  @Override
  public ReadResult putAndGet(Key key, Value value, WriteOptions options) {
    return CompletionStages.await(blocking.putAndGet(key, value, options));
  }

  @Override
  public WriteResult delete(Key key, WriteOptions options) {
    return CompletionStages.await(blocking.delete(key, options));
  }

  @Override
  public WriteResult touch(Key key, @Nullable Duration ttl) {
    return CompletionStages.await(blocking.touch(key, ttl));
  }

  @Override
  public BigDecimal add(Key key, BigDecimal number, WriteOptions options) {
    return CompletionStages.await(blocking.add(key, number, options));
  }

  @Override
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
        new Listing<>(cursor ->
            caller
                .blocking()
                .send(
                    options.after(cursor == null ? first.next() : cursor).call(object),
                    (call, reply) -> {
                      ReadResult.Fields page = ResultParser.toFields(call, reply);
                      return new Listing.Page<>(page.fields(), page.next());
                    }));
    return first.next() == null
        ? first.fields().stream()
        : Stream.concat(first.fields().stream(), StreamSupport.stream(others, false))
            .onClose(others::close);
  }

  @Override
  public ReadResult.Fields page(Key object, FieldOptions options) {
    return CompletionStages.await(blocking.page(object, options));
  }

  @Override
  public ReadResult update(
      Key key, Function<List<Value>, @Nullable Value> merge, ReadOptions read, WriteOptions write) {
    return CompletionStages.await(blocking.update(key, merge, read, write));
  }

  /**
   * Updates a key like {@link #update(Key, Function, ReadOptions, WriteOptions)}, but passes all
   * versions to {@code merge}, including {@linkplain StoredVersion#isDeleted deleted} siblings. To
   * keep a concurrent delete visible to later readers, return null.
   *
   * <p>An expired sibling also counts as deleted, and Aitta can drop a deleted sibling. A delete
   * that must always win needs a marker under a key of its own, or a strong bucket.
   *
   * @param merge receives an empty list if the key has no live version
   */
  public ReadResult updateVersions(
      Key key,
      Function<List<StoredVersion>, @Nullable Value> merge,
      ReadOptions read,
      WriteOptions write) {
    return CompletionStages.await(blocking.updateVersions(key, merge, read, write));
  }

  @Override
  public WriteResult compareAndUpdate(
      Key key, Function<List<Value>, @Nullable Value> change, WriteOptions write) {
    return CompletionStages.await(blocking.compareAndUpdate(key, change, write));
  }

  @Override
  public List<BatchResult> batch(List<BatchOperation> operations, BatchOptions options) {
    return CompletionStages.await(blocking.batch(operations, options));
  }

  @Override
  public List<BatchResult> atomically(List<BatchOperation> operations, BatchOptions options) {
    return CompletionStages.await(blocking.atomically(operations, options));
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
   * {@link CursorExpiredException} if the cursor is too old. Subscribers are called on the
   * {@linkplain ClientBuilder#executor client's executor}.
   */
  public Flow.Publisher<FeedEvent> watch(String bucket, WatchOptions options) {
    return watch(bucket, options, Watch.DEFAULT_IDLE_TIMEOUT, caller.executor());
  }

  /**
   * Watches a bucket and signals its subscribers on the given executor.
   *
   * @param idleTimeout how long a connection may deliver nothing before the client reconnects
   */
  Flow.Publisher<FeedEvent> watch(
      String bucket, WatchOptions options, Duration idleTimeout, Executor executor) {
    options.call(bucket); // Fails fast if the bucket name is invalid.
    return subscriber -> {
      Watch watch = new Watch(caller.on(executor), bucket, options, subscriber, idleTimeout);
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
    return new Changes(reader -> watch(bucket, options, Watch.DEFAULT_IDLE_TIMEOUT, reader));
  }

  /**
   * Returns the versions of a key that each owner and fallback node holds, without merging them.
   * Intended for debugging.
   */
  public ExplainReport explain(Key key) {
    return CompletionStages.await(blocking.explain(key));
  }

  /**
   * Closes the client: new calls are rejected and all open change feeds fail. This method waits for
   * the calls in progress, which are no longer retried, and then frees the client's threads and
   * connections. An interrupt cancels those calls, but the method still waits until their abandoned
   * writes have expired.
   */
  @Override
  public void close() {

    watches.forEach(watch -> watch.stop(new IllegalStateException("this client is closed")));
    caller.dispatcher().close();
  }
}
