package aitta.multijvm.workload;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Records concurrent updates and reads of one object and checks that they are linearizable. The
 * object is either a string to which clients append fixed-length words, or a counter that they
 * increment. In both cases, the response reveals the 1-based position of the update in the total
 * order.
 *
 * <p>This class is thread-safe.
 */
final class OrderedUpdateLedger {
  /** An update with its position, or a read (without a word) with the last position that it saw. */
  private record Operation(String word, int position, long begunNanos, long endedNanos) {}

  /** Each update is followed by the reads of its result, in the order in which they began. */
  private static final Comparator<Operation> ORDER =
      Comparator.comparingInt(Operation::position)
          .thenComparing(one -> one.word() == null)
          .thenComparingLong(Operation::begunNanos);

  private final String key;
  private final List<Operation> reads = new ArrayList<>();
  // The acknowledged updates, keyed by their position in the order of all updates.
  private final Map<Integer, Operation> answered = new TreeMap<>();
  private final Set<String> indeterminate = new HashSet<>(); // updates whose outcome is unknown
  private final List<String> duplicates = new ArrayList<>();

  OrderedUpdateLedger(String key) {
    this.key = key;
  }

  synchronized void answered(String word, int position, long begunNanos, long endedNanos) {
    Operation other = answered.put(position, new Operation(word, position, begunNanos, endedNanos));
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

  /** Records a read whose result contained {@code count} updates. */
  synchronized void read(int count, long begunNanos, long endedNanos) {
    reads.add(new Operation(null, count, begunNanos, endedNanos));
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
      Operation acknowledged = answered.get(position);
      boolean isRight =
          acknowledged != null
              ? word == null || word.equals(acknowledged.word())
              : word == null ? ++unnamed <= indeterminate.size() : unmatched.remove(word);
      if (!isRight) {
        all.add(key + " has " + word + " at position " + position + " instead of " + acknowledged);
      }
    }
    List<Operation> ordered = new ArrayList<>(answered.values());
    ordered.addAll(reads);
    ordered.sort(ORDER);
    Operation latest = null;
    for (Operation one : ordered) {
      if (one.position() > count) {
        all.add(key + " has lost " + one);
      }
      if (latest != null && one.endedNanos() - latest.begunNanos() < 0) {
        all.add(
            key
                + ": "
                + one
                + " was acknowledged before "
                + latest
                + " began, but is ordered after it");
      }
      latest = latest == null || one.begunNanos() - latest.begunNanos() > 0 ? one : latest;
    }
    return all;
  }
}
