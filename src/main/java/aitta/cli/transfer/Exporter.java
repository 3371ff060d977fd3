package aitta.cli.transfer;

import aitta.api.text.KeyText;
import aitta.client.AittaClient;
import aitta.client.Field;
import aitta.client.FieldOptions;
import aitta.client.ListOptions;
import aitta.client.ListOptions.Include;
import aitta.client.ListedKey;
import aitta.client.ReadResult;
import aitta.core.model.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a bucket in byte order and passes them to an {@link ItemWriter}, with all their
 * versions, fields and metadata.
 */
public final class Exporter {
  /** A progress listener that is called after each batch has been written. */
  public interface ProgressListener {
    /**
     * Reports progress.
     *
     * @param items the number of items written so far
     * @param last the percent-encoded key of the last item
     */
    void written(long items, String last) throws IOException;
  }

  /**
   * The keys of one batch and their read results. Keys that were deleted after they were listed are
   * included, so that the checkpoint advances past them.
   */
  private record Fetched(List<Key> keys, List<ReadResult> results) {}

  static final int MAX_BATCHES_IN_FLIGHT = 4;
  static final int MAX_BATCH_KEYS = 200;
  static final long MAX_BATCH_BYTES = 2 * 1024 * 1024;

  /**
   * The assumed size in bytes of the first page of a map or set. An estimate is needed because key
   * listings report a size only for plain values.
   */
  private static final long FIELDS_BYTES = 64 << 10;

  private final AittaClient client;
  private final String bucket;
  private final ProgressListener watcher;
  private long items;

  public Exporter(AittaClient client, String bucket, ProgressListener watcher) {
    this.client = client;
    this.bucket = bucket;
    this.watcher = watcher;
  }

  /** Sets the number of items written by earlier runs. */
  public void startAt(long count) {
    items = count;
  }

  public long items() {
    return items;
  }

  /**
   * Exports the keys in byte order.
   *
   * @param after the key after which to start, or null to start at the first key
   */
  public void run(byte @Nullable [] prefix, byte @Nullable [] after, ItemWriter writer)
      throws IOException {
    ListOptions options = ListOptions.DEFAULT.prefix(prefix).after(after).include(Include.META);
    OrderedPipeline<Fetched> inFlight =
        new OrderedPipeline<>(MAX_BATCHES_IN_FLIGHT, fetched -> write(fetched, writer));
    try (Stream<ListedKey> keys = client.buckets().keys(bucket, options)) {
      List<Key> group = new ArrayList<>();
      long size = 0;
      for (Iterator<ListedKey> listed = keys.iterator(); listed.hasNext(); ) {
        ListedKey next = listed.next();
        long nextSize = next.size() == null ? FIELDS_BYTES : next.size();
        if (!group.isEmpty()
            && (group.size() == MAX_BATCH_KEYS || size + nextSize > MAX_BATCH_BYTES)) {
          inFlight.add(fetch(group));
          group = new ArrayList<>();
          size = 0;
        }
        group.add(next.key());
        size += nextSize;
      }
      if (!group.isEmpty()) {
        inFlight.add(fetch(group));
      }
      inFlight.drain();
    }
    writer.flush();
  }

  private CompletionStage<Fetched> fetch(List<Key> keys) {
    return BulkReader.read(client.async(), keys).thenApply(results -> new Fetched(keys, results));
  }

  private void write(Fetched fetched, ItemWriter writer) throws IOException {
    for (int i = 0; i < fetched.keys().size(); i++) {
      if (fetched.results().get(i) instanceof ReadResult.Fields first) {
        write(fetched.keys().get(i), first, writer);
        continue;
      }
      Item item = Item.of(fetched.keys().get(i).name(), fetched.results().get(i));
      if (item != null) { // Null means that the key was deleted after it was listed.
        writer.write(item);
        items++;
      }
    }
    Key last = fetched.keys().get(fetched.keys().size() - 1);
    writer.flush();
    watcher.written(items, KeyText.encode(last.name()));
  }

  /** Writes all fields of a map or set, holding one page of fields in memory at a time. */
  private void write(Key object, ReadResult.@Nullable Fields first, ItemWriter writer)
      throws IOException {
    for (ReadResult.Fields page = first; page != null; page = next(object, page)) {
      for (Field field : page.fields()) {
        writer.write(Item.of(field, page.expires()));
        items++;
      }
    }
  }

  private ReadResult.@Nullable Fields next(Key object, ReadResult.Fields page) {
    return page.next() == null
        ? null
        : client.page(object, FieldOptions.of(page.kind()).after(page));
  }
}
