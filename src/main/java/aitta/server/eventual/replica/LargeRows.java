package aitta.server.eventual.replica;

import aitta.core.model.BoundedMap;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.Map;

/**
 * Sizes of the large keys that were read last. A read with a lower limit of bytes is answered from
 * here, as the size of a row is otherwise known only after reading all of it. For one thread.
 */
final class LargeRows {
  private static final int MAX_KEYS = 64;

  /** Bytes below which a row is read in no time. */
  private static final long LARGE = 1 << 20;

  private final Map<Key, Long> sizes = BoundedMap.ofLastUsed(MAX_KEYS);

  /** Whether the key was larger than the read's limit when it was read last. */
  boolean isTooLargeFor(PeerMessage.Fetch fetch) {
    return fetch.maxBytes() > 0
        && !sizes.isEmpty()
        && sizes.getOrDefault(fetch.key(), 0L) > fetch.maxBytes();
  }

  /** Records the size of what was read. */
  void read(Key key, Siblings found) {
    long size = found.valueBytes();
    if (size > LARGE) {
      sizes.put(key, size);
    } else if (!sizes.isEmpty()) {
      sizes.remove(key);
    }
  }
}
