package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import java.util.HashMap;
import java.util.Map;

/**
 * Siblings that a replica has sent since its start, while it was not caught up. New versions build
 * on these and not on rows from its disk: their keys may have been deleted and collected by the
 * other owners, who would take the old versions back. The rows on disk wait for an exchange, where
 * the collection numbers of both replicas decide.
 *
 * <p>Sent siblings must include every dot that the current writer id has assigned for the key. So
 * when memory is full, all are forgotten and the replica needs a fresh writer id.
 */
final class SentSiblings {
  /** Approximate limit of memory for each replica that is not caught up. */
  static final long MAX_BYTES = 256 << 10;

  private static final int OVERHEAD_BYTES = 400;

  private final Map<Key, Siblings> byKey = new HashMap<>();
  private long bytes;

  /** Returns the siblings sent last for a key; empty for none. */
  Siblings of(Key key) {
    return byKey.getOrDefault(key, Siblings.EMPTY);
  }

  /**
   * Remembers the siblings that were sent last for a key.
   *
   * @return false if memory was full: then all are forgotten
   */
  boolean keep(Key key, Siblings siblings) {
    Siblings before = byKey.put(key, siblings);
    bytes += bytes(key, siblings) - (before == null ? 0 : bytes(key, before));
    boolean fits = bytes <= MAX_BYTES;
    if (!fits) {
      clear();
    }
    return fits;
  }

  private static long bytes(Key key, Siblings siblings) {
    return OVERHEAD_BYTES + key.name().length + SiblingsFormat.sizeBound(siblings);
  }

  void clear() {
    byKey.clear();
    bytes = 0;
  }
}
