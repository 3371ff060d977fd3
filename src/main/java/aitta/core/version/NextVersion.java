package aitta.core.version;

import aitta.core.model.Key;

/**
 * Outcome of assigning the next version of a key: an {@link AssignedVersion}, or why there is none.
 */
public sealed interface NextVersion permits AssignedVersion, NextVersion.Rejected {
  /** The write is not done; nothing changed. */
  sealed interface Rejected extends NextVersion {}

  /** It would make more siblings than allowed. */
  record TooMany(int count, long bytes) implements Rejected {}

  /**
   * A field or an addition is for an object of another kind, or an addition for what is no number.
   *
   * @param present a live row of the object that says so: its value, or a field; the row of the
   *     addition itself if that is no number
   */
  record WrongKind(Key present) implements Rejected {}

  /** The object seems to have expired, and other owners have not been asked about that yet. */
  enum Expired implements Rejected {
    INSTANCE
  }

  /**
   * An addition that was to be assigned again needs no later time: a write has replaced it, or
   * hides it with a text.
   */
  enum NotNeeded implements Rejected {
    INSTANCE
  }

  /**
   * An addition that was to be assigned again has no total to renew: its number has expired, or its
   * writer has started anew.
   */
  enum NoTotal implements Rejected {
    INSTANCE
  }

  /** Its context has dots that this writer has not assigned. */
  record NeverAssigned(long counter, long assigned) implements Rejected {}
}
