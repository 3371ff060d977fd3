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

/**
 * Writes items into a bucket. Each overwrites the versions of its key; the first field of an object
 * replaces all that was there.
 */
public final class Importer {
  /** Called after each batch that was acknowledged, and compared if requested. */
  public interface Watcher {
    /**
     * Reports progress.
     *
     * @param finished in the order of the source
     */
    void done(List<Item> finished) throws IOException;
  }

  private static final int MOST_TRIES = 3;
  private static final int MOST_KNOWN = 2 * Exporter.MOST_UNDER_WAY * Exporter.MOST_KEYS;

  /** Objects that are remembered; some 10 MB. */
  private static final int MOST_BEGUN = 100_000;

  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private final AittaClient client;
  private final String bucket;
  private final Comparison comparison;
  private final LeftOut leftOut;
  private final InOrder<List<Item>> underWay;
  private final BegunObjects begun;
  private final Set<Key> clearing = new HashSet<>(); // objects begun in batches that are in flight
  private final AtomicLong recordsWritten = new AtomicLong();
  private Group group = new Group();
  private long expired;

  /**
   * @param format of the source
   * @param comparison reads back what was written; null for none
   */
  public Importer(
      AittaClient client,
      String bucket,
      Format format,
      Comparison comparison,
      LeftOut leftOut,
      Watcher watcher) {
    this.begun = new BegunObjects(MOST_BEGUN, format.isTable());
    this.client = client;
    this.bucket = bucket;
    this.comparison = comparison;
    this.leftOut = leftOut;
    this.underWay = new InOrder<>(Exporter.MOST_UNDER_WAY, watcher::done);
  }

  /** Number of skipped items whose time to live had run out. */
  public long expired() {
    return expired;
  }

  /** Passes over an item that an earlier run has written; other fields of its object may follow. */
  void passOver(Item item) throws IOException {
    begun.begins(item.in(bucket));
  }

  /** Writes all remaining items of the reader. */
  public void run(ItemReader reader) throws IOException {
    Set<Key> keys = new HashSet<>(); // keys of this batch and of those in flight
    boolean acceptsFields = false;
    for (Item item = reader.read(); item != null; item = reader.read()) {
      Key key = item.in(bucket);
      if (key.isPart() && !acceptsFields) {
        requireStrongBucket(item);
        acceptsFields = true;
      }
      boolean begins = begun.begins(key);
      boolean isTwice = keys.contains(key) || begins && keys.contains(key.object());
      if (group.isFull(item) || isTwice || item.versions().size() > 1) {
        send();
      }
      if (isTwice || clearing.contains(key.object()) || keys.size() > MOST_KNOWN) {
        underWay.drain(); // writes of one key take effect in the order of the source
        clearing.clear();
        keys.clear();
        group.items.forEach(waiting -> note(waiting.in(bucket), keys));
      }
      note(key, keys);
      if (begins) {
        group.begun.put(key.object(), item);
      }
      group.add(item);
      if (item.versions().size() > 1) {
        send();
      }
    }
    send();
    underWay.drain();
  }

  /**
   * Finishes the records before the first field, and stops the import if the bucket is eventual.
   *
   * <p>The check is a read. Writing the field would first delete the value that is stored under its
   * key, and the same batch would also write later records.
   */
  private void requireStrongBucket(Item firstField) throws IOException {
    send();
    underWay.drain();
    try {
      // Any field will do. The item itself may be a list element, which only a batch can name.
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
      underWay.add(write(group));
      group = new Group();
    }
  }

  private static void note(Key key, Set<Key> keys) {
    keys.add(key);
    keys.add(key.object());
  }

  /** Items that are written together, or one with siblings. */
  private static final class Group {
    private final List<Item> items = new ArrayList<>();

    /** Objects whose fields begin here, with the first of these. */
    private final Map<Key, Item> begun = new HashMap<>();

    private long size;

    boolean isFull(Item next) {
      return items.size() == Exporter.MOST_KEYS || size + next.size() > Exporter.MOST_BYTES;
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
    boolean isAlone = items.get(0).versions().size() > 1 || group.size > Exporter.MOST_BYTES;
    if (isAlone && !alive.isEmpty() && !Reading.needsBatch(items.get(0).in(bucket))) {
      // in base64 a large value may not fit into a batch
      return cleared(group, now)
          .thenCompose(done -> writeAlone(items.get(0), 1))
          .thenCompose(this::countAndCompare)
          .thenApply(done -> items);
    }
    List<BatchOperation> puts = alive.stream().map(item -> put(item, now)).toList();
    return cleared(group, now)
        .thenCompose(done -> client.async().batch(puts))
        .thenCompose(
            results -> {
              List<Item> written = new ArrayList<>();
              for (int i = 0; i < results.size(); i++) {
                if (results.get(i) instanceof BatchResult.Failed failed) {
                  leaveOut(alive.get(i), failed.problem());
                } else {
                  written.add(alive.get(i));
                }
              }
              return countAndCompare(written);
            })
        .thenApply(done -> items);
  }

  /** Deletes what is there under the keys of objects whose fields begin in a group. */
  private CompletionStage<?> cleared(Group group, Instant now) {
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

  /** Each field brings the time to live of its object: else it would get that of the bucket. */
  private BatchOperation put(Item item, Instant now) {
    Item.Version version = item.versions().get(0);
    Duration ttl = left(version, now);
    return new BatchOperation.Put(item.in(bucket), version.value(), WriteOptions.DEFAULT.ttl(ttl));
  }

  /** Leaves out an item that no repetition would get in; any other failure ends the import. */
  private void leaveOut(Item item, RefusedException problem) {
    // 409: more siblings than this cluster allows.
    boolean isItsFault = Set.of(400, 409, 413).contains(problem.status());
    if (!isItsFault || !leftOut.isKept()) {
      throw new TransferException(item.name(), problem);
    }
    try {
      leftOut.keep(item);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /**
   * Writes one item: its first version overwrites all that are there, siblings are added beside it.
   * Adding cannot be retried when its outcome is unknown, so the key then starts again with the
   * first.
   *
   * @return the item; nothing if it was left out
   */
  private CompletionStage<List<Item>> writeAlone(Item item, int round) {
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
              boolean open = cause instanceof AittaException known && known.mayHaveTakenEffect();
              if (open && round < MOST_TRIES) {
                return writeAlone(item, round + 1);
              }
              if (cause instanceof RefusedException refused) {
                leaveOut(item, refused);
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

  private static Duration left(Item.Version version, Instant now) {
    if (version.expires() == null) {
      return null;
    }
    Duration left = Duration.between(now, version.expires());
    return left.compareTo(SHORTEST) < 0
        ? SHORTEST
        : Collections.min(List.of(left, BucketProperty.MAX_TTL));
  }
}
