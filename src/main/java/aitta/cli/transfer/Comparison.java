package aitta.cli.transfer;

import aitta.client.AittaClient;
import aitta.client.ReadOptions;
import aitta.client.ReadResult;
import aitta.client.Value;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.commons.io.function.IOConsumer;

/**
 * Verifies an import or export by comparing the items in a file with the values stored in the
 * cluster. Expired items are skipped.
 */
public final class Comparison {
  private static final int MAX_SHOWN = 20;

  private final AittaClient client;
  private final String bucket;
  private final List<String> shown = new ArrayList<>();
  private long different;

  public Comparison(AittaClient client, String bucket) {
    this.client = client;
    this.bucket = bucket;
  }

  /** Returns the number of keys whose stored value differs from the item. */
  public synchronized long different() {
    return different;
  }

  /** Returns the first few keys that differ, percent-encoded, for display. */
  public synchronized List<String> shown() {
    return List.copyOf(shown);
  }

  /** Compares all remaining items from {@code reader} with the cluster, and reports each batch. */
  void run(ItemReader reader, ReadOptions reads, IOConsumer<List<Item>> watcher)
      throws IOException {
    OrderedPipeline<Item, List<Item>> batches =
        new OrderedPipeline<>(
            items -> OrderedPipeline.inBackground(() -> of(items, reads)), watcher);
    for (Item item = reader.read(); item != null; item = reader.read()) {
      batches.add(item, item.size());
    }
    batches.finish();
  }

  /** Compares a batch of items, records the differences, and returns the same items. */
  List<Item> of(List<Item> items, ReadOptions reads) {
    List<Key> keys = items.stream().map(item -> item.in(bucket)).toList();
    Instant now = Instant.now();
    List<ReadResult> results = BulkReader.read(client, keys, reads);
    for (int i = 0; i < results.size(); i++) {
      compare(items.get(i), results.get(i), now);
    }
    return items;
  }

  private synchronized void compare(Item item, ReadResult found, Instant now) {
    Set<Value> expected =
        item.versions().stream()
            .filter(version -> version.isAlive(now))
            .map(Item.Version::value)
            .map(value -> normalize(item, value))
            .collect(Collectors.toSet());
    // The item is a plain value, so finding a map or set under its key is a mismatch.
    boolean hasFields = found instanceof ReadResult.Fields;
    Set<Value> actual =
        hasFields
            ? Set.of()
            : found.values().stream()
                .map(value -> normalize(item, value))
                .collect(Collectors.toSet());
    boolean isSame = !hasFields && actual.equals(expected);
    if (!isSame) {
      different++;
      if (shown.size() < MAX_SHOWN) {
        shown.add(item.name());
      }
    }
  }

  /**
   * Normalizes a value for comparison. The store may change the case and spacing of a media type,
   * and it keeps no value for a member of a set.
   */
  private static Value normalize(Item item, Value value) {
    if (item.kind() == PartKind.SET) {
      return Value.of(new byte[0]);
    }
    return new Value(
        value.bytes(),
        value.contentType().toLowerCase(Locale.ROOT).replace(" ", ""),
        value.contentEncoding());
  }
}
