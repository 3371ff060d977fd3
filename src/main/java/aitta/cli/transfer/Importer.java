package aitta.cli.transfer;

import aitta.api.BucketProperty;
import aitta.api.ProblemType;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.ReadOptions;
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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.commons.io.function.IOConsumer;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * Writes items into a bucket in batches. A plain value overwrites all versions of its key. For a
 * map, set or other object with fields, the existing object is deleted before its first field is
 * imported.
 */
public final class Importer {

  private static final int MAX_ATTEMPTS = 3;
  private static final int MAX_TRACKED_KEYS =
      2 * OrderedPipeline.MAX_BATCHES_IN_FLIGHT * OrderedPipeline.MAX_BATCH_KEYS;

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
  private final OrderedPipeline<Item, List<Item>> batches;
  private final SeenObjects begun;
  // The objects that a batch in flight is deleting before it writes their first field. Later fields
  // of these objects must wait for that batch.
  private final Set<Key> clearing = new HashSet<>();
  private final AtomicLong recordsWritten = new AtomicLong();
  // The items of the unsent batch that are the first field of their object.
  private final List<Item> firstFields = new ArrayList<>();
  private long expired;
  private long shortened;

  /**
   * Creates an importer.
   *
   * @param format the format of the input
   * @param comparison verifies the written items by reading them back; null to skip verification
   * @param watcher receives each batch, in input order, once it is acknowledged and verified
   */
  public Importer(
      AittaClient client,
      String bucket,
      Format format,
      @Nullable Comparison comparison,
      SkippedRecords skipped,
      IOConsumer<List<Item>> watcher) {
    this.begun = new SeenObjects(MAX_TRACKED_OBJECTS, format.isTable());
    this.client = client;
    this.bucket = bucket;
    this.comparison = comparison;
    this.skipped = skipped;
    this.batches = new OrderedPipeline<>(this::start, watcher);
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
      if (!batches.fits(item.size()) || isDuplicate || item.versions().size() > 1) {
        batches.send();
      }
      if (isDuplicate || clearing.contains(key.object()) || keys.size() > MAX_TRACKED_KEYS) {
        batches.drain(); // Wait, so that writes to the same key take effect in input order.
        clearing.clear();
        keys.clear();
        batches.unsent().forEach(waiting -> trackKey(waiting.in(bucket), keys));
      }
      trackKey(key, keys);
      if (begins) {
        firstFields.add(item);
      }
      batches.add(item, item.size());
      if (item.versions().size() > 1) {
        batches.send();
      }
    }
    batches.finish();
  }

  /**
   * Waits until all earlier items are written, and then aborts the import unless the bucket is
   * strong. Only strong buckets can store fields.
   *
   * <p>The check reads a field instead of writing one. A write would first delete the existing
   * value of the key, and its batch would also write later items.
   */
  private void requireStrongBucket(Item firstField) throws IOException {
    batches.finish();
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

  private static void trackKey(Key key, Set<Key> keys) {
    keys.add(key);
    keys.add(key.object());
  }

  /** Starts to write a batch. An item with siblings is always alone in its batch. */
  private CompletionStage<List<Item>> start(List<Item> items) {
    Instant now = Instant.now();
    List<Item> alive = alive(items, now);
    expired += items.size() - alive.size();
    shortened += alive.stream().filter(item -> exceedsMaxTtl(item, now)).count();
    List<Item> replacing = alive(firstFields, now);
    firstFields.forEach(field -> clearing.add(field.in(bucket).object()));
    firstFields.clear();
    return OrderedPipeline.inBackground(() -> {
      deleteObjectsOf(replacing);
      List<Item> written =
          alive.size() == 1 && needsOwnRequest(alive.get(0))
              ? writeIndividually(alive.get(0), 1)
              : writeTogether(alive, now);
      recordsWritten.addAndGet(written.size());
      if (comparison != null) {
        comparison.of(written, ReadOptions.DEFAULT);
      }
      return items;
    });
  }

  private static List<Item> alive(List<Item> items, Instant now) {
    return items.stream()
        .filter(item -> item.versions().stream().anyMatch(version -> version.isAlive(now)))
        .toList();
  }

  /** Siblings are written serially, and a large value may not fit into a batch as base64. */
  private boolean needsOwnRequest(Item item) {
    return (item.versions().size() > 1 || item.size() > OrderedPipeline.MAX_BATCH_BYTES)
        && !BulkReader.needsBatch(item.in(bucket));
  }

  /** Writes items with one request, and returns those that were not skipped. */
  private List<Item> writeTogether(List<Item> items, Instant now) {
    List<BatchResult> results = client.batch(items.stream().map(item -> put(item, now)).toList());
    List<Item> written = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof BatchResult.Failed failed) {
        skipOrFail(items.get(i), failed.problem());
      } else {
        written.add(items.get(i));
      }
    }
    return written;
  }

  /** Deletes the existing objects of these fields, so that the imported fields replace them. */
  private void deleteObjectsOf(List<Item> fields) {
    List<Key> objects = fields.stream().map(field -> field.in(bucket).object()).toList();
    List<BatchResult> results = client.batch(objects.stream().map(BatchOperation::delete).toList());
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof BatchResult.Failed failed) {
        throw new TransferException(objects.get(i).encodedName(), failed.problem());
      }
    }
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
    boolean isInvalidItem = Set.of(400, 409, 413).contains(problem.status());
    if (!isInvalidItem || !skipped.isSkippingEnabled()) {
      throw new TransferException(item.name(), problem);
    }
    Uncheck.run(() -> skipped.save(item));
  }

  /**
   * Continues after siblings that exceed a limit, even without {@code --skip-bad}. The file is then
   * not at fault, because replicas merge more siblings after a partition than a client may write.
   */
  private void skipOrFail(Item item, int written, RefusedException problem) {
    ProblemType type = problem.type().orElse(null);
    if (item.versions().size() > 1
        && (type == ProblemType.TOO_MANY_SIBLINGS || type == ProblemType.VALUE_TOO_LARGE)) {
      Uncheck.run(() -> skipped.addIncomplete(item, written, type.title()));
    } else {
      skipOrFail(item, problem);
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
  private List<Item> writeIndividually(Item item, int round) {
    Instant now = Instant.now();
    int written = 0;
    try {
      WriteOptions basis = WriteOptions.DEFAULT;
      for (Item.Version version : item.versions()) {
        if (version.isAlive(now)) {
          client.put(item.in(bucket), version.value(), basis.ttl(left(version, now)));
          basis = WriteOptions.DEFAULT.beside();
          written++;
        }
      }
      return List.of(item);
    } catch (AittaException e) {
      if (e.mayHaveTakenEffect() && round < MAX_ATTEMPTS) {
        return writeIndividually(item, round + 1);
      }
      if (!(e instanceof RefusedException refused)) {
        throw e;
      }
      skipOrFail(item, written, refused);
      return List.of();
    }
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
