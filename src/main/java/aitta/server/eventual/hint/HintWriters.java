package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.util.HashMap;
import java.util.Map;

/** Writer ids under which a fallback node assigns versions, one for each key. For one thread. */
final class HintWriters {
  private final Map<Key, Dot> lastDots = new HashMap<>();

  /**
   * Returns the writer id for a key's next version: the one in use while the hints here include all
   * its dots, else {@code fresh}. Hints from an earlier epoch may lack some.
   *
   * @param current joined siblings from the hints for the current owners
   */
  long of(Key key, Siblings current, long fresh) {
    Dot last = lastDots.get(key);
    return last != null && current.context().counterOf(last.writer()) == last.counter()
        ? last.writer()
        : fresh;
  }

  /** Records that a dot is used, under an id from {@link #of}. */
  void assigned(Key key, Dot dot) {
    lastDots.put(key, dot);
  }

  /** Forgets the id of a key, as one of its hints is deleted. */
  void forget(Key key) {
    lastDots.remove(key);
  }
}
