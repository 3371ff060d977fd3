package aitta.server.replica;

import aitta.core.model.BoundedMap;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.peer.PeerMessage;
import java.util.Map;

/**
 * Sizes of the large keys that were read last. Reads that have no room for so much are told so at
 * once: to find it out anew takes as long as to read it. For one thread.
 */
final class LargeRows {
  private static final int MAX_KEYS = 64;

  /** Bytes below which a row is read in no time. */
  private static final long LARGE = 1 << 20;

  private final Map<Key, Long> sizes = BoundedMap.ofLastUsed(MAX_KEYS);

  /** Whether a key had more than a read has room for. It may have changed since. */
  boolean exceed(PeerMessage.Fetch fetch) {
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
