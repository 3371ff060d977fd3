package aitta.cli.transfer;

import aitta.core.model.Key;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the objects (maps, sets and so on) whose fields an import has already read, in order to
 * detect the first field of each object.
 *
 * <p>To bound memory, this class forgets the smallest keys when it is full. That is safe if the
 * input is sorted by key, as exports are.
 */
final class SeenObjects {
  private final int capacity;
  private final boolean grouped;
  private final NavigableSet<Key> objects = new TreeSet<>();
  private @Nullable Key
      forgotten; // The greatest forgotten key, or null if none has been forgotten.

  /**
   * Creates an empty tracker.
   *
   * @param capacity the maximum number of objects to remember
   * @param grouped whether the fields of each object are consecutive in the input, so that only the
   *     current object must be remembered
   */
  SeenObjects(int capacity, boolean grouped) {
    this.capacity = capacity;
    this.grouped = grouped;
  }

  /**
   * Records the next key of the input.
   *
   * @return whether the key names the first field of its object. A plain value under the same key
   *     resets the object, so the next field counts as first again.
   * @throws IOException if the input is unsorted and the object may have been forgotten
   */
  boolean isFirstField(Key key) throws IOException {
    Key object = key.object();
    if (!key.isPart()) {
      objects.remove(key);
      return false;
    }
    if (forgotten != null && object.compareTo(forgotten) <= 0) {
      throw new IOException(
          "key "
              + object.encodedName()
              + " is out of order: more than "
              + capacity
              + " keys with fields must come in byte order; sort the source first");
    }
    if (grouped && !objects.contains(object)) {
      objects.clear();
    }
    boolean begins = objects.add(object);
    if (objects.size() > capacity) {
      forgotten = objects.pollFirst();
    }
    return begins;
  }
}
