package aitta.server.log;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What a node has to know of its logs beside their thread. Safe for use by many threads. */
public final class LogStates {
  private final Map<Integer, Integer> settled = new ConcurrentHashMap<>(); // epochs, by range
  private final Set<Integer> waiting = ConcurrentHashMap.newKeySet();

  /**
   * Notes the state of a log.
   *
   * @param settledEpoch newest epoch whose successor it may vote for; 0 for none
   * @param isWaiting whether it may have forgotten something, and nobody can tell it
   */
  void note(int range, int settledEpoch, boolean isWaiting) {
    settled.put(range, settledEpoch);
    if (isWaiting) {
      waiting.add(range);
    } else {
      waiting.remove(range);
    }
  }

  boolean isSettled(int range, int epoch) {
    return settled.getOrDefault(range, 0) >= epoch;
  }

  /** Ranges whose logs wait to be told what they have forgotten. */
  int[] waiting() {
    return waiting.stream().mapToInt(range -> range).toArray();
  }
}
