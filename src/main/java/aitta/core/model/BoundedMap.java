package aitta.core.model;

import java.util.LinkedHashMap;
import java.util.Map;

/** Map that forgets its eldest entry when it gets one too many. For one thread. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private final int most;

  private BoundedMap(int most, boolean isByUse) {
    super(16, 0.75f, isByUse);
    this.most = most;
  }

  /** Keeps the entries that were added last. */
  public static <K, V> Map<K, V> ofLastAdded(int most) {
    return new BoundedMap<>(most, false);
  }

  /** Keeps the entries that were used last. */
  public static <K, V> Map<K, V> ofLastUsed(int most) {
    return new BoundedMap<>(most, true);
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > most;
  }
}
