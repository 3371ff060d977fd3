package aitta.core.version;

/** Result of assigning the next version of a key: an {@link AssignedVersion}, or a refusal. */
public sealed interface NextVersion permits AssignedVersion, NextVersion.Rejected {
  /** The write is refused, and nothing has changed. */
  sealed interface Rejected extends NextVersion {}

  /** The write would leave more siblings, or more bytes of them, than allowed. */
  record TooMany(int count, long bytes) implements Rejected {}

  /** The context of the write has dots that this writer has not assigned. */
  record NeverAssigned(long counter, long assigned) implements Rejected {}
}
