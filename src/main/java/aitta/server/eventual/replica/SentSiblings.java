package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the siblings that a replica has sent to other nodes since it started. This class is
 * used only while the replica is not caught up.
 *
 * <p>Such a replica must not send its rows on disk along with a new version. The other owners may
 * have deleted and garbage-collected those rows, and sending them would resurrect them. New
 * versions therefore build on the siblings remembered here. The rows on disk are sent only by
 * anti-entropy, which first checks that both replicas have applied the same rounds of tombstone
 * garbage collection.
 *
 * <p>The remembered siblings must include every dot that the current writer id has issued for the
 * key. When the memory limit is reached, all entries are therefore dropped, and the replica must
 * switch to a fresh writer id.
 */
final class SentSiblings {
  /** The approximate memory limit per replica, in bytes. */
  static final long MAX_BYTES = 256 << 10;

  private static final int OVERHEAD_BYTES = 400;

  private final Map<Key, Siblings> byKey = new HashMap<>();
  private long bytes;

  /** Returns the siblings last sent for a key, or empty siblings if none were sent. */
  Siblings of(Key key) {
    return byKey.getOrDefault(key, Siblings.EMPTY);
  }

  /**
   * Remembers the siblings that were last sent for a key.
   *
   * @return false if the memory limit was exceeded, in which case all entries have been dropped
   */
  boolean remember(Key key, Siblings siblings) {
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
