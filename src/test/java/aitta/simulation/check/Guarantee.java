package aitta.simulation.check;

/** The guarantees of the store. Each {@link Check} names those that it verifies. */
enum Guarantee {
  /** A write is acknowledged only after w nodes have it on disk. */
  DURABILITY,
  /** All replicas reach the same state, in whatever order they merge. */
  CONVERGENCE,
  /**
   * A dot (the writer id and counter that identify a version) is never issued twice, and a version
   * is never replicated without its causal history.
   */
  UNIQUE_DOTS,
  /** A sloppy request needs only r or w reachable nodes. */
  ALWAYS_WRITABLE,
  /** A strict quorum sees every write that a strict quorum acknowledged earlier. */
  QUORUM_INTERSECTION,
  /** A deleted, replaced or expired value never reappears by itself. */
  NO_RESURRECTION,
  /**
   * A hint that counted towards the write quorum w is kept until an owner has the hinted version.
   */
  HINTS_ARE_KEPT,
  /** An unanswered write cannot replace a write that began after its deadline. */
  NO_LATE_WRITES,
  /** All responses of a strong bucket fit one order that agrees with real time. */
  LINEARIZABILITY,
  /**
   * The owners of a range change only by a decision of the previous owners, or when an operator
   * forces the change.
   */
  EXPLICIT_MEMBERSHIP,
  /** A change feed delivers every change, or reports that the cursor has expired. */
  COMPLETE_FEEDS,
  /** Every queue, buffer, retry, context and wait has a bound. */
  BOUNDED_RESOURCES,
  /** A replica that is behind catches up on any link that is faster than the writes. */
  RECOVERY_FINISHES,
  /** Recovery never destroys the last intact copy of a key. */
  SURVIVORS_ARE_KEPT,
  /** A new owner has the data of its range before it counts. */
  PLANNED_CHANGES_KEEP_EVERY_COPY,
  /** Restarting, adding or retiring one node at a time fails no request. */
  PLANNED_WORK_FAILS_NO_REQUEST
}
