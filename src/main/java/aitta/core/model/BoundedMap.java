package aitta.core.model;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A map with a maximum size, which evicts its eldest entry when an insertion exceeds that size. Not
 * thread-safe.
 */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private final int maxSize;

  private BoundedMap(int maxSize, boolean accessOrder) {
    super(16, 0.75f, accessOrder);
    this.maxSize = maxSize;
  }

  /** Creates a map that keeps the most recently inserted entries (FIFO eviction). */
  public static <K, V> Map<K, V> ofLastAdded(int maxSize) {
    return new BoundedMap<>(maxSize, false);
  }

  /** Creates a map that keeps the most recently accessed entries (LRU eviction). */
  public static <K, V> Map<K, V> ofLastUsed(int maxSize) {
    return new BoundedMap<>(maxSize, true);
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > maxSize;
  }
}
