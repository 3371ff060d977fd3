package aitta.multijvm.workload;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Records one writer's sequential overwrites and deletes of one key, and checks reads against that
 * history. Each value is written only once. This class is thread-safe.
 *
 * <p>A read must return the last write that was acknowledged before the read began, or a later
 * write. An unacknowledged write may appear at any time, even as a sibling of a later write. With
 * strict quorums, an acknowledged write never reappears once a later write is acknowledged. With
 * sloppy quorums, it may reappear as a sibling of the later write.
 */
public final class RegisterLedger {
  /** The value that represents a delete in the history. */
  private static final String NOTHING = "";

  private final String key;
  private final boolean supersedes;
  private final List<String> values = new ArrayList<>();
  private final Set<Integer> acknowledged = new HashSet<>();
  private final Set<Integer> refused = new HashSet<>();
  private int last = -1;

  /**
   * Creates an empty history.
   *
   * @param supersedes whether each write replaces all acknowledged earlier ones, as with strict
   *     quorums
   */
  public RegisterLedger(String key, boolean supersedes) {
    this.key = key;
    this.supersedes = supersedes;
  }

  public String key() {
    return key;
  }

  /** Records a write before it is sent, and returns its sequence number. */
  public synchronized int write(String value) {
    if (value.isEmpty() || values.contains(value)) {
      throw new IllegalArgumentException(
          "the value '" + value + "' is empty or was already written");
    }
    values.add(value);
    return values.size() - 1;
  }

  /** Records a delete before it is sent, and returns its sequence number. */
  public synchronized int delete() {
    values.add(NOTHING);
    return values.size() - 1;
  }

  public synchronized void acknowledge(int number) {
    acknowledged.add(number);
    last = Math.max(last, number);
  }

  /** Records that the node rejected the write, so it must never be visible. */
  public synchronized void refuse(int number) {
    refused.add(number);
  }

  /**
   * Returns the number of the last acknowledged write, or -1. A reader calls this before its read
   * and passes the result to {@link #violations}.
   */
  public synchronized int lastAcknowledged() {
    return last;
  }

  /**
   * Checks the result of a read, and returns a description of each violation.
   *
   * @param before the result of {@link #lastAcknowledged} before the read began
   * @param seen the values of all live versions; empty if there was none
   */
  public synchronized List<String> violations(int before, Collection<String> seen) {
    List<String> wrong = new ArrayList<>();
    boolean isNewEnough = before < 0 || hasDeleteFrom(before);
    for (String value : seen) {
      int number = value.equals(NOTHING) ? -1 : values.indexOf(value);
      if (number < 0) {
        wrong.add(key + " has '" + value + "', which nobody wrote");
      } else if (refused.contains(number)) {
        wrong.add(key + " has '" + value + "', whose write was refused");
      } else if (supersedes && number < before && acknowledged.contains(number)) {
        wrong.add(key + " has '" + value + "' again, after " + word(before));
      }
      isNewEnough |= number >= before;
    }
    if (!isNewEnough) {
      wrong.add(key + " has " + seen + " and misses " + word(before));
    }
    return wrong;
  }

  /** Returns whether a delete numbered {@code from} or later may have taken effect. */
  private boolean hasDeleteFrom(int from) {
    for (int number = from; number < values.size(); number++) {
      if (values.get(number).equals(NOTHING) && !refused.contains(number)) {
        return true;
      }
    }
    return false;
  }

  private String word(int number) {
    String value = values.get(number);
    return "write " + number + " of " + (value.equals(NOTHING) ? "nothing" : "'" + value + "'");
  }
}
