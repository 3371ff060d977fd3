package aitta.server.store.feed;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Indexes the clients of change feeds ({@link BucketReader}s) by the key prefix that they follow.
 * Finding the clients that follow a key takes one lookup per distinct prefix length, regardless of
 * the number of clients. Not thread-safe.
 */
final class PrefixIndex {
  private final TreeMap<Integer, Map<ByteBuffer, Set<BucketReader>>> byLength = new TreeMap<>();

  void add(BucketReader reader) {
    byte[] prefix = reader.request().prefix();
    byLength
        .computeIfAbsent(prefix.length, length -> new HashMap<>())
        .computeIfAbsent(ByteBuffer.wrap(prefix), same -> new LinkedHashSet<>())
        .add(reader);
  }

  void remove(BucketReader reader) {
    byte[] prefix = reader.request().prefix();
    Map<ByteBuffer, Set<BucketReader>> alike = byLength.getOrDefault(prefix.length, Map.of());
    Set<BucketReader> same = alike.getOrDefault(ByteBuffer.wrap(prefix), Set.of());
    if (same.contains(reader) && same.size() > 1) {
      same.remove(reader);
    } else if (same.contains(reader)) {
      alike.remove(ByteBuffer.wrap(prefix));
      byLength.values().removeIf(Map::isEmpty);
    }
  }

  /** Calls {@code action} for each client whose key prefix matches {@code name}. */
  void each(byte[] name, Consumer<BucketReader> action) {
    byLength
        .headMap(name.length, true)
        .forEach((length, alike) ->
            alike.getOrDefault(ByteBuffer.wrap(name, 0, length), Set.of()).forEach(action));
  }
}
