package shop;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsLast;

import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The stored form of a session. {@link #merge} is commutative, associative and idempotent, so the
 * order in which siblings meet does not matter, and neither does a repeated merge.
 */
record SessionState(
    Instant created, Instant accessed, Versioned idleTimeout, Map<String, Versioned> attributes) {
  /**
   * A value with the number of its changes. No clock decides which of two changes is newer.
   *
   * @param type the name of the value's class, or null for a removed attribute
   * @param json the value, or null for a removed attribute
   */
  record Versioned(long version, String type, String json) {
    static final Versioned ABSENT = new Versioned(0, null, null);

    private static final Comparator<Versioned> PRECEDENCE =
        comparingLong(Versioned::version)
            .thenComparing(comparing(Versioned::json, nullsLast(naturalOrder())))
            .thenComparing(comparing(Versioned::type, nullsLast(naturalOrder())));

    /** The higher version wins, then a removal, then the greater value. */
    Versioned merge(Versioned other) {
      return BinaryOperator.maxBy(PRECEDENCE).apply(this, other);
    }

    /** Setting the same value again is no change, so it cannot undo a concurrent removal. */
    Versioned changedTo(String type, String json) {
      boolean isSame = equals(new Versioned(version, type, json));
      return isSame ? this : new Versioned(version + 1, type, json);
    }
  }

  Versioned attribute(String name) {
    return attributes.getOrDefault(name, Versioned.ABSENT);
  }

  SessionState withAttribute(String name, Versioned value) {
    return merge(new SessionState(created, accessed, idleTimeout, Map.of(name, value)));
  }

  SessionState merge(SessionState other) {
    Map<String, Versioned> merged = new TreeMap<>(attributes);
    other.attributes.forEach((name, value) -> merged.merge(name, value, Versioned::merge));
    Instant latest = accessed.isAfter(other.accessed) ? accessed : other.accessed;
    return new SessionState(created, latest, idleTimeout.merge(other.idleTimeout), merged);
  }
}
