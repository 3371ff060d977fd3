package aitta.simulation;

/**
 * The cases in which a failed {@link Check} is not a finding. Each one applies only to the key and
 * version, or the range, that its reason concerns.
 */
enum Exemption {
  /**
   * The copies of this version that are missing were on a disk that was lost, rolled back or
   * removed.
   */
  LOST_COPY,
  /**
   * An overwrite has missed this version, of which one copy was lost. For example, A and B
   * acknowledge it, B loses its disk, and A is unreachable while B and C accept the overwrite.
   */
  OVERWRITE_AFTER_LOST_COPY,
  /**
   * A node acknowledged this version after its removal by force. The re-import of its data is not
   * simulated.
   */
  REMOVED_NODE,
  /**
   * A copy of this version was on a node that no longer owns the range, and has handed its replica
   * over.
   */
  FORMER_OWNER,
  /**
   * A hint of this version went to another node than its target, because the target or the holder
   * has left.
   */
  REROUTED_HINT,
  /**
   * A hint of this version exceeded its maximum age during or just after the write, after a long
   * pause or by a wrong clock.
   */
  EXPIRED_HINT,
  /**
   * This version was collected together with the tombstone that replaced it, so it has left no
   * trace.
   */
  COLLECTED_VERSION,
  /**
   * No owner supplied this version as the history of an abbreviated context. A stale owner shows it
   * until it is repaired.
   */
  MISSING_HISTORY,
  /**
   * An operator has accepted the state of a replica of this range that too few owners could verify.
   */
  OPERATOR_ACCEPTS_REPLICA,
  /**
   * An operator has accepted the state of this range's Raft log, because its other copies are gone.
   */
  OPERATOR_ACCEPTS_LOG,
  /** The replica that the operator accepted lacked this version. */
  ACCEPTED_LOSS,
  /** A feed has delivered this version, which was then lost with its only disk. */
  FEED_OF_LOST_VERSION,
  /**
   * This key has more than three owners, so a comparison with one peer may not find its version.
   */
  FEED_OF_MANY_OWNERS,
  /** An owner of this key became unreachable during a listing that asks only one owner. */
  PARTITIONED_LISTING,
  /** The backup has this version from a disk that no longer belongs to an owner of the key. */
  BACKUP_OF_FORMER_OWNER,
  /**
   * The only client of this key cannot know its value, because a request failed or overlapped the
   * expiry.
   */
  UNKNOWN_VALUE
}
