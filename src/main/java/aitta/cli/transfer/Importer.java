package aitta.cli.transfer;

import aitta.api.BucketProperty;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.WriteOptions;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import aitta.client.error.StrongBucketRequiredException;
import aitta.core.model.Key;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes items into a bucket in batches. A plain value overwrites all versions of its key. For a
 * map, set or other object with fields, the existing object is deleted before its first field is
 * imported.
 */
public final class Importer {
  /**
   * A progress listener that is called after each batch has been acknowledged and, if requested,
   * verified.
   */
  public interface ProgressListener {
    /**
     * Reports progress.
     *
     * @param finished the items of the batch, in input order
     */
    void done(List<Item> finished) throws IOException;
  }

  private static final int MAX_ATTEMPTS = 3;
  private static final int MAX_TRACKED_KEYS =
      2 * Exporter.MAX_BATCHES_IN_FLIGHT * Exporter.MAX_BATCH_KEYS;

  /**
   * The maximum number of objects that {@link SeenObjects} remembers. This many objects take about
   * 10 MB.
   */
  private static final int MAX_TRACKED_OBJECTS = 100_000;

  private static final Duration MIN_TTL = Duration.ofSeconds(1);

  private final AittaClient client;
  private final String bucket;
  private final @Nullable Comparison comparison;
  private final SkippedRecords skipped;
  private final OrderedPipeline<List<Item>> inFlight;
  private final SeenObjects begun;
  // The objects that a batch in flight is deleting before it writes their first field. Later fields
  // of these objects must wait for that batch.
  private final Set<Key> clearing = new HashSet<>();
  private final AtomicLong recordsWritten = new AtomicLong();
  private Group group = new Group();
  private long expired;
  private long shortened;

  /**
   * Creates an importer.
   *
   * @param format the format of the input
   * @param comparison verifies the written items by reading them back; null to skip verification
   */
  public Importer(
      AittaClient client,
      String bucket,
      Format format,
      @Nullable Comparison comparison,
      SkippedRecords skipped,
      ProgressListener watcher) {
    this.begun = new SeenObjects(MAX_TRACKED_OBJECTS, format.isTable());
    this.client = client;
    this.bucket = bucket;
    this.comparison = comparison;
    this.skipped = skipped;
    this.inFlight = new OrderedPipeline<>(Exporter.MAX_BATCHES_IN_FLIGHT, watcher::done);
  }

  /** Returns the number of items that were skipped because they had already expired. */
  public long expired() {
    return expired;
  }

  /** Returns the number of items whose time to live exceeded the maximum and was reduced to it. */
  public long shortened() {
    return shortened;
  }

  /**
   * Records that an earlier run has already imported this item. If the item is a field, the next
   * field of the same object is then not mistaken for the first one, which would delete the object.
   */
  void skip(Item item) throws IOException {
    begun.isFirstField(item.in(bucket));
  }

  /** Imports all remaining items from {@code reader}. */
  public void run(ItemReader reader) throws IOException {
    Set<Key> keys = new HashSet<>(); // The keys in this batch and in the batches in flight.
    boolean acceptsFields = false;
    for (Item item = reader.read(); item != null; item = reader.read()) {
      Key key = item.in(bucket);
      if (key.isPart() && !acceptsFields) {
        requireStrongBucket(item);
        acceptsFields = true;
      }
      boolean begins = begun.isFirstField(key);
      boolean isDuplicate = keys.contains(key) || begins && keys.contains(key.object());
      if (group.isFull(item) || isDuplicate || item.versions().size() > 1) {
        send();
      }
      if (isDuplicate || clearing.contains(key.object()) || keys.size() > MAX_TRACKED_KEYS) {
        inFlight.drain(); // Wait, so that writes to the same key take effect in input order.
        clearing.clear();
        keys.clear();
        group.items.forEach(waiting -> trackKey(waiting.in(bucket), keys));
      }
      trackKey(key, keys);
      if (begins) {
        group.begun.put(key.object(), item);
      }
      group.add(item);
      if (item.versions().size() > 1) {
        send();
      }
    }
    send();
    inFlight.drain();
  }

  /**
   * Waits until all earlier items are written, and then aborts the import unless the bucket is
   * strong. Only strong buckets can store fields.
   *
   * <p>The check reads a field instead of writing one. A write would first delete the existing
   * value of the key, and its batch would also write later items.
   */
  private void requireStrongBucket(Item firstField) throws IOException {
    send();
    inFlight.drain();
    try {
      // An eventual bucket rejects a read of any field, so the name is arbitrary. The item's own
      // key is not used, because it may name a list element, which has no URL.
      client.get(firstField.in(bucket).object().inMap("any"));
    } catch (StrongBucketRequiredException e) {
      throw new TransferException(
          firstField.name(),
          e,
          "the import stopped here; records written: " + recordsWritten.get());
    }
  }

  private void send() throws IOException {
    if (!group.items.isEmpty()) {
      clearing.addAll(group.begun.keySet());
      inFlight.add(write(group));
      group = new Group();
    }
  }

  private static void trackKey(Key key, Set<Key> keys) {
    keys.add(key);
    keys.add(key.object());
  }

  /** A batch of items that are written together. An item with siblings always has its own batch. */
  private static final class Group {
    private final List<Item> items = new ArrayList<>();

    /** The objects whose first field is in this batch, each mapped to that field. */
    private final Map<Key, Item> begun = new HashMap<>();

    private long size;

    boolean isFull(Item next) {
      return items.size() == Exporter.MAX_BATCH_KEYS
          || size + next.size() > Exporter.MAX_BATCH_BYTES;
    }

    void add(Item item) {
      items.add(item);
      size += item.size();
    }
  }

  private CompletionStage<List<Item>> write(Group group) {
    Instant now = Instant.now();
    List<Item> items = group.items;
    List<Item> alive =
        items.stream()
            .filter(item -> item.versions().stream().anyMatch(version -> isAlive(version, now)))
            .toList();
    expired += items.size() - alive.size();
    shortened += alive.stream().filter(item -> exceedsMaxTtl(item, now)).count();
    boolean needsOwnRequest =
        items.get(0).versions().size() > 1 || group.size > Exporter.MAX_BATCH_BYTES;
    if (needsOwnRequest && !alive.isEmpty() && !BulkReader.needsBatch(items.get(0).in(bucket))) {
      // Use a single request, because a large value may not fit into a batch once it is
      // base64-encoded.
      return deleteReplacedObjects(group, now)
          .thenCompose(done -> writeIndividually(items.get(0), 1))
          .thenCompose(this::countAndCompare)
          .thenApply(done -> items);
    }
    List<BatchOperation> puts = alive.stream().map(item -> put(item, now)).toList();
    return deleteReplacedObjects(group, now)
        .thenCompose(done -> client.async().batch(puts))
        .thenCompose(
            results -> {
              List<Item> written = new ArrayList<>();
              for (int i = 0; i < results.size(); i++) {
                if (results.get(i) instanceof BatchResult.Failed failed) {
                  skipOrFail(alive.get(i), failed.problem());
                } else {
                  written.add(alive.get(i));
                }
              }
              return countAndCompare(written);
            })
        .thenApply(done -> items);
  }

  /**
   * Deletes the existing objects whose first field is in the batch, so that the imported fields
   * replace them.
   */
  private CompletionStage<?> deleteReplacedObjects(Group group, Instant now) {
    List<BatchOperation> deletes = new ArrayList<>();
    group.begun.forEach(
        (key, first) -> {
          if (isAlive(first.versions().get(0), now)) {
            deletes.add(BatchOperation.delete(key));
          }
        });
    if (deletes.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return client
        .async()
        .batch(deletes)
        .thenAccept(
            results -> {
              for (int i = 0; i < results.size(); i++) {
                if (results.get(i) instanceof BatchResult.Failed failed) {
                  throw new TransferException(deletes.get(i).key().encodedName(), failed.problem());
                }
              }
            });
  }

  /**
   * Builds the put operation for an item. Every field carries the time to live of its object,
   * because a write without one would apply the bucket's default time to live.
   */
  private BatchOperation put(Item item, Instant now) {
    Item.Version version = item.versions().get(0);
    Duration ttl = left(version, now);
    return new BatchOperation.Put(item.in(bucket), version.value(), WriteOptions.DEFAULT.ttl(ttl));
  }

  /**
   * Skips an item that the cluster rejected as invalid, if {@code --skip-bad} is given. Any other
   * failure aborts the import.
   */
  private void skipOrFail(Item item, RefusedException problem) {
    // 409 means that the item has more siblings than this cluster allows.
    boolean isInvalidItem = Set.of(400, 409, 413).contains(problem.status());
    if (!isInvalidItem || !skipped.isSkippingEnabled()) {
      throw new TransferException(item.name(), problem);
    }
    try {
      skipped.save(item);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /**
   * Writes one item with individual requests instead of a batch. The item's first version
   * overwrites the key, and its other versions are added as siblings.
   *
   * <p>Adding a sibling is not idempotent. If the outcome of a request is unknown, the whole item
   * is therefore rewritten, starting with the overwrite.
   *
   * @return a list with the item, or an empty list if the item was skipped
   */
  private CompletionStage<List<Item>> writeIndividually(Item item, int round) {
    Key key = item.in(bucket);
    Instant now = Instant.now();
    CompletionStage<?> stage = CompletableFuture.completedFuture(null);
    WriteOptions basis = WriteOptions.DEFAULT;
    for (Item.Version version : item.versions()) {
      if (!isAlive(version, now)) {
        continue;
      }
      WriteOptions options = basis.ttl(left(version, now));
      stage = stage.thenCompose(before -> client.async().put(key, version.value(), options));
      basis = WriteOptions.DEFAULT.beside();
    }
    return stage
        .handle(
            (written, failure) -> {
              Throwable cause = failure == null ? null : failure.getCause();
              boolean mayBeApplied =
                  cause instanceof AittaException known && known.mayHaveTakenEffect();
              if (mayBeApplied && round < MAX_ATTEMPTS) {
                return writeIndividually(item, round + 1);
              }
              if (cause instanceof RefusedException refused) {
                skipOrFail(item, refused);
                return CompletableFuture.completedFuture(List.<Item>of());
              }
              return failure == null
                  ? CompletableFuture.completedFuture(List.of(item))
                  : CompletableFuture.<List<Item>>failedFuture(failure);
            })
        .thenCompose(next -> next);
  }

  private CompletionStage<List<Item>> countAndCompare(List<Item> written) {
    recordsWritten.addAndGet(written.size());
    return comparison == null || written.isEmpty()
        ? CompletableFuture.completedFuture(written)
        : comparison.of(written);
  }

  private static boolean isAlive(Item.Version version, Instant now) {
    return version.expires() == null || version.expires().isAfter(now);
  }

  private static boolean exceedsMaxTtl(Item item, Instant now) {
    Instant latest = now.plus(BucketProperty.MAX_TTL);
    return item.versions().stream()
        .anyMatch(version -> version.expires() != null && version.expires().isAfter(latest));
  }

  private static @Nullable Duration left(Item.Version version, Instant now) {
    if (version.expires() == null) {
      return null;
    }
    Duration left = Duration.between(now, version.expires());
    return left.compareTo(MIN_TTL) < 0
        ? MIN_TTL
        : Collections.min(List.of(left, BucketProperty.MAX_TTL));
  }
}
