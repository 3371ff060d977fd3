package aitta.server.store.feed;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Readers by the prefix that they follow. Finds those of a key by one look for each length of a
 * prefix, however many there are. For one thread.
 */
final class Prefixes {
  private final TreeMap<Integer, Map<ByteBuffer, Set<Reader>>> byLength = new TreeMap<>();

  void add(Reader reader) {
    byte[] prefix = reader.request().prefix();
    byLength
        .computeIfAbsent(prefix.length, length -> new HashMap<>())
        .computeIfAbsent(ByteBuffer.wrap(prefix), same -> new LinkedHashSet<>())
        .add(reader);
  }

  void remove(Reader reader) {
    byte[] prefix = reader.request().prefix();
    Map<ByteBuffer, Set<Reader>> alike = byLength.getOrDefault(prefix.length, Map.of());
    Set<Reader> same = alike.getOrDefault(ByteBuffer.wrap(prefix), Set.of());
    if (same.contains(reader) && same.size() > 1) {
      same.remove(reader);
    } else if (same.contains(reader)) {
      alike.remove(ByteBuffer.wrap(prefix));
      byLength.values().removeIf(Map::isEmpty);
    }
  }

  /** Calls for each reader that follows a key of this name. */
  void each(byte[] name, Consumer<Reader> action) {
    byLength
        .headMap(name.length, true)
        .forEach(
            (length, alike) ->
                alike.getOrDefault(ByteBuffer.wrap(name, 0, length), Set.of()).forEach(action));
  }
}
