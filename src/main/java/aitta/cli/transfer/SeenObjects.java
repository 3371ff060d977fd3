package aitta.cli.transfer;

import aitta.core.model.Key;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Tracks the objects for which an import has already read a field, in order to detect the first
 * field of each object. To bound memory, it forgets the objects that sort first. That is sufficient
 * for input of any length that is sorted by key, as exports are.
 */
final class SeenObjects {
  private final int capacity;
  private final boolean grouped;
  private final NavigableSet<Key> objects = new TreeSet<>();
  private Key forgotten; // The greatest forgotten key, or null if none has been forgotten.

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
   * @return whether the key is the first field of its object, or the first field since the input
   *     set that object to a plain value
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
