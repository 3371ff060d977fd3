package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the writer id that a fallback node uses to create versions, with a separate id for each
 * key. Not thread-safe.
 */
final class HintWriters {
  private final Map<Key, Dot> lastDots = new HashMap<>();

  /**
   * Returns the writer id for a key's next version. The key's previous writer id is reused if this
   * node's hints still contain every dot issued under that id. Otherwise, the result is {@code
   * fresh}. Dots can be missing after a change of owners, because only the hints for the current
   * owners are read.
   *
   * @param current the key's merged siblings from the hints for the current owners
   */
  long of(Key key, Siblings current, long fresh) {
    Dot last = lastDots.get(key);
    return last != null && current.context().counterOf(last.writer()) == last.counter()
        ? last.writer()
        : fresh;
  }

  /** Records the dot of a new version, whose writer id came from {@link #of}. */
  void assigned(Key key, Dot dot) {
    lastDots.put(key, dot);
  }

  /** Forgets a key's writer id. Must be called whenever one of the key's hints is deleted. */
  void forget(Key key) {
    lastDots.remove(key);
  }
}
