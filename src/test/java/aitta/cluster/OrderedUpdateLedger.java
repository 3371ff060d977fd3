package aitta.cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Records concurrent updates of one object and checks that they are linearizable. The object is
 * either a string to which clients append fixed-length words, or a counter that they increment. In
 * both cases, the response reveals the 1-based position of the update in the total order.
 *
 * <p>This class is thread-safe.
 */
final class OrderedUpdateLedger {
  private record Update(String word, long begunNanos, long endedNanos) {}

  private final String key;
  // The acknowledged updates, keyed by their position in the order of all updates.
  private final Map<Integer, Update> answered = new TreeMap<>();
  private final Set<String> indeterminate = new HashSet<>(); // updates whose outcome is unknown
  private final List<String> duplicates = new ArrayList<>();

  OrderedUpdateLedger(String key) {
    this.key = key;
  }

  synchronized void answered(String word, int position, long begunNanos, long endedNanos) {
    Update other = answered.put(position, new Update(word, begunNanos, endedNanos));
    if (other != null) {
      duplicates.add(
          key
              + ": "
              + word
              + " and "
              + other.word()
              + " were both acknowledged with position "
              + position);
    }
  }

  /** Records an update whose outcome is unknown: it may or may not have been applied. */
  synchronized void recordUnknownOutcome(String word) {
    indeterminate.add(word);
  }

  /**
   * Compares the final value of the object with the recorded responses, and returns a description
   * of each violation. Rejected updates must not appear in the value.
   *
   * @param count number of updates that the final value contains
   * @param words returns the word at a position, or null if the object is a counter
   */
  synchronized List<String> violations(int count, IntFunction<String> words) {
    List<String> all = new ArrayList<>(duplicates);
    Set<String> unmatched = new HashSet<>(indeterminate);
    int unnamed = 0;
    for (int position = 1; position <= count; position++) {
      String word = words.apply(position);
      Update acknowledged = answered.get(position);
      boolean isRight =
          acknowledged != null
              ? word == null || word.equals(acknowledged.word())
              : word == null ? ++unnamed <= indeterminate.size() : unmatched.remove(word);
      if (!isRight) {
        all.add(key + " has " + word + " at position " + position + " instead of " + acknowledged);
      }
    }
    Update latest = null;
    for (Map.Entry<Integer, Update> one : answered.entrySet()) {
      Update update = one.getValue();
      if (one.getKey() > count) {
        all.add(key + " has lost " + update);
      }
      if (latest != null && update.endedNanos() - latest.begunNanos() < 0) {
        all.add(
            key
                + ": "
                + update
                + " was acknowledged before "
                + latest
                + " began, but is ordered after it");
      }
      latest = latest == null || update.begunNanos() - latest.begunNanos() > 0 ? update : latest;
    }
    return all;
  }
}
