package aitta.core.version;

/**
 * The result of assigning the next version of a key: either an {@link AssignedVersion} or a
 * rejection.
 */
public sealed interface NextVersion permits AssignedVersion, NextVersion.Rejected {
  /** The write was rejected and has changed nothing. */
  sealed interface Rejected extends NextVersion {}

  /** The write would exceed the limit on the number or total size of the key's siblings. */
  record TooMany(int count, long bytes) implements Rejected {}

  /**
   * The write's context names a version that this replica supposedly created, but the replica's
   * counter has not reached that value.
   */
  record NeverAssigned(long counter, long assigned) implements Rejected {}
}
