package aitta.multijvm.workload;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records which elements clients add to sets by read-modify-write, and checks the final sets. A set
 * must contain every acknowledged element and none that no client tried to add. An unacknowledged
 * element may be present or absent. This class is thread-safe.
 */
public final class SetLedger {
  private final Map<String, Set<String>> attempted = new ConcurrentHashMap<>();
  private final Map<String, Set<String>> acknowledged = new ConcurrentHashMap<>();

  /** Records an attempt to add the element. Call this before the write is sent. */
  public void attempt(String key, String element) {
    of(attempted, key).add(element);
  }

  /** Records that the write of the element was acknowledged. */
  public void acknowledge(String key, String element) {
    of(acknowledged, key).add(element);
  }

  public Set<String> keys() {
    return new TreeSet<>(attempted.keySet());
  }

  public int acknowledgedCount() {
    return acknowledged.values().stream().mapToInt(Set::size).sum();
  }

  /**
   * Checks the elements read from {@code key} after the last write, and describes each violation.
   */
  public List<String> violations(String key, Collection<String> found) {
    List<String> wrong = new ArrayList<>();
    Set<String> missing = new TreeSet<>(of(acknowledged, key));
    missing.removeAll(found);
    if (!missing.isEmpty()) {
      wrong.add(key + " lacks what was acknowledged: " + missing);
    }
    Set<String> invented = new TreeSet<>(found);
    invented.removeAll(of(attempted, key));
    if (!invented.isEmpty()) {
      wrong.add(key + " has what nobody added: " + invented);
    }
    return wrong;
  }

  private static Set<String> of(Map<String, Set<String>> elements, String key) {
    return elements.computeIfAbsent(key, name -> ConcurrentHashMap.newKeySet());
  }
}
