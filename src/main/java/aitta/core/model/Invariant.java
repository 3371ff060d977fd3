package aitta.core.model;

import org.jspecify.annotations.Nullable;

/**
 * Checks conditions that only a bug in Aitta can violate. No input from a client or a peer, and no
 * crash, partition or lost disk, may make a check fail.
 *
 * <p>The checks stay enabled in production, so each must be cheap. A message is formatted only if
 * its check fails, and the overloads take their arguments without allocating.
 */
public final class Invariant {
  private Invariant() {}

  /**
   * Thrown by a failed check. A replica that meets it discards its state in memory and restarts
   * from its disk, so that the invalid state is neither persisted nor sent.
   */
  public static final class Violation extends IllegalStateException {
    public Violation(String message) {
      super("invariant violated: " + message + ". This is a bug in Aitta; please report it");
    }
  }

  /**
   * Throws a {@link Violation} unless the condition holds.
   *
   * @param format describes the violation, in the syntax of {@link String#format}
   */
  public static void check(boolean condition, String format, Object argument) {
    if (!condition) {
      throw new Violation(format.formatted(argument));
    }
  }

  /** See {@link #check(boolean, String, Object)}. */
  public static void check(
      boolean condition, String format, Object first, @Nullable Object second) {
    if (!condition) {
      throw new Violation(format.formatted(first, second));
    }
  }

  /** See {@link #check(boolean, String, Object)}. */
  public static void check(boolean condition, String format, long first, long second) {
    if (!condition) {
      throw new Violation(format.formatted(first, second));
    }
  }

  /**
   * Returns the violation for a subtype that an earlier step should have handled. Its message names
   * only the type of the value, because the value may hold a client's keys and data.
   */
  public static <T> Violation unexpectedType(Class<T> sealedType, @Nullable T value) {
    String type = value == null ? "null" : value.getClass().getName();
    String constant = value instanceof Enum<?> one ? "." + one.name() : "";
    return new Violation(type + constant + " is not an expected kind of " + sealedType.getName());
  }
}
