package aitta.simulation;

import static aitta.simulation.LifeWrites.SKEW;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.Numbers;
import aitta.core.version.Precondition;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * An object as a store with a single copy would have it: a value or fields, and one expiry. Times
 * are those of the {@link Timeline}, in ns.
 */
final class ObjectModel {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long UNKNOWN = NEVER - 1;

  /** What a write is answered. */
  enum Answer {
    DONE,
    PRECONDITION_FAILED,
    WRONG_KIND
  }

  private final Map<Key, String> rows = new TreeMap<>(); // the value, or the fields
  private long endsFrom = NEVER;
  private long endsBy = NEVER;

  Map<Key, String> rows() {
    return new TreeMap<>(rows);
  }

  /** Whether the object may have expired at a time, as some clock says. */
  boolean mayBeOver(long nanos) {
    return nanos >= endsFrom;
  }

  /** Ends the object, and returns the time by which all clocks say so. */
  long expire() {
    long by = endsBy;
    clear();
    return by;
  }

  private void clear() {
    rows.clear();
    endsFrom = NEVER;
    endsBy = NEVER;
  }

  /** Leaves it open whether, and when, the object ends from a time on. */
  void mayEndFrom(long nanos) {
    endsFrom = Math.min(endsFrom, nanos);
    endsBy = UNKNOWN;
  }

  /** Whether it is known by when the object ends, if it does. */
  boolean isEndKnown() {
    return endsBy != UNKNOWN;
  }

  /** Whether a key is there; an object also by its fields. */
  boolean has(Key key) {
    return key.isPart() ? rows.containsKey(key) : !rows.isEmpty();
  }

  /**
   * @param write an ETag in its condition is the present one
   */
  Answer answerTo(Request.Write write) {
    Key key = write.key();
    boolean isWritten = write.content() != null && key.isPart() || write.adds();
    if (isWritten && rows.keySet().stream().anyMatch(row -> row.kind() != key.kind())
        || write.adds() && number(rows.getOrDefault(key, "0")) == null) {
      return Answer.WRONG_KIND;
    }
    Precondition condition = write.precondition();
    return condition == null || has(key) != (condition == Precondition.NothingLive.INSTANCE)
        ? Answer.DONE
        : Answer.PRECONDITION_FAILED;
  }

  /** Does a write whose time to live, if it has one, has begun at {@code asked}. */
  void apply(Request.Write write, long asked) {
    Key key = write.key();
    Request.Content content = write.content();
    boolean goesOn = write.adds() && rows.containsKey(key) && !key.isPart();
    boolean prolongs = key.isPart() || write.adds();
    if (!prolongs && !write.givesTimeToLive()) {
      clear();
    }
    if (content == null) {
      rows.remove(key); // the time to live of the object outlasts its last field
      return;
    }
    String text = new String(content.value(), StandardCharsets.US_ASCII);
    if (write.adds()) {
      rows.put(key, number(rows.getOrDefault(key, "0")).add(number(text)).toPlainString());
    } else if (!write.givesTimeToLive()) {
      rows.put(key, text);
    }
    long until = asked + content.ttlMillis() * LifeWrites.MILLI;
    boolean isShorter = prolongs && endsBy != NEVER && until + SKEW < endsBy;
    if (content.ttlMillis() != 0 && !isShorter && !goesOn) {
      endsFrom = until - SKEW;
      endsBy = until + SKEW;
    }
  }

  private static BigDecimal number(String text) {
    return Numbers.parse(text.getBytes(StandardCharsets.US_ASCII));
  }
}
