package aitta.server.eventual.replica;

import aitta.core.model.BoundedMap;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import java.util.Map;

/**
 * Remembers the sizes of recently read large keys. A read whose byte limit is below that size can
 * then be refused without loading the row. Not thread-safe.
 */
final class LargeRows {
  private static final int MAX_KEYS = 64;

  /** The size in bytes above which a row is tracked. Smaller rows are cheap to read. */
  private static final long LARGE = 1 << 20;

  private final Map<Key, Long> sizes = BoundedMap.ofLastUsed(MAX_KEYS);

  /** Returns whether the key, when last read, was larger than this request's byte limit. */
  boolean isTooLargeFor(EventualMessage.Fetch fetch) {
    return fetch.maxBytes() > 0
        && !sizes.isEmpty()
        && sizes.getOrDefault(fetch.key(), 0L) > fetch.maxBytes();
  }

  /** Records the size of a key's siblings after they were read from the table. */
  void recordSize(Key key, Siblings found) {
    long size = found.valueBytes();
    if (size > LARGE) {
      sizes.put(key, size);
    } else if (!sizes.isEmpty()) {
      sizes.remove(key);
    }
  }
}
