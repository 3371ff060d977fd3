package aitta.simulation;

/**
 * The cases in which a failed {@link Check} is legitimate and therefore not reported. Each
 * exemption applies only to the key and version, or the range, that its reason concerns.
 */
enum Exemption {
  /** The missing copies of this version were on a disk that was lost, rolled back or removed. */
  LOST_COPY,
  /**
   * An overwrite missed this version because one of its copies was lost. For example, A and B
   * acknowledge the version, B loses its disk, and A is unreachable while B and C accept the
   * overwrite.
   */
  OVERWRITE_AFTER_LOST_COPY,
  /**
   * A node acknowledged this version after it had been forcibly removed. Production would re-import
   * that node's data, which is not simulated.
   */
  REMOVED_NODE,
  /**
   * A copy of this version was on a node that no longer owns the range, and has handed its replica
   * over.
   */
  FORMER_OWNER,
  /**
   * A hint of this version was not delivered to its original target, because the target or the node
   * that stored the hint has left.
   */
  REROUTED_HINT,
  /**
   * A hint of this version exceeded its maximum age during or just after the write, because of a
   * long pause or clock skew.
   */
  EXPIRED_HINT,
  /**
   * This version was collected together with the tombstone that replaced it, so it has left no
   * trace.
   */
  COLLECTED_VERSION,
  /**
   * A write had an abbreviated context, and no owner could tell that this version belonged to its
   * history. A stale owner returns the version until it is repaired.
   */
  MISSING_HISTORY,
  /**
   * An operator has accepted possible data loss for a replica of this range, because too few owners
   * were left to verify the replica.
   */
  OPERATOR_ACCEPTS_REPLICA,
  /**
   * An operator has accepted possible data loss for this range's Raft log, because its other copies
   * are gone.
   */
  OPERATOR_ACCEPTS_LOG,
  /** This version was missing from a replica for which an operator accepted data loss. */
  ACCEPTED_LOSS,
  /** A change feed delivered this version, and then the only disk that held it was lost. */
  FEED_OF_LOST_VERSION,
  /**
   * This key has more than three owners, so a restarted owner that has synchronized with only one
   * peer may still lack it.
   */
  FEED_OF_MANY_OWNERS,
  /**
   * An owner of this key became unreachable during a listing that reads only one owner per range.
   */
  PARTITIONED_LISTING,
  /** The backup has this version from a disk that no longer belongs to an owner of the key. */
  BACKUP_OF_FORMER_OWNER,
  /**
   * The only client of this key cannot know its value, because a request failed or was in flight
   * when the value expired.
   */
  UNKNOWN_VALUE
}
