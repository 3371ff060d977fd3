package aitta.server.eventual.replica.table;

/**
 * How far a replica can be relied on after its start. A replica that is not caught up takes writes,
 * but does not count in strict reads, context rounds or votes.
 */
public enum RecoveryState {
  /** Has every write that a quorum acknowledged, as far as quorums rely on it. */
  CAUGHT_UP,

  /**
   * Was restarted, or copied, and may have lost its last writes. Caught up once the other owners
   * confirm that they never saw it in a later state.
   */
  UNVERIFIED,

  /**
   * Was lost, set back or damaged. Caught up after exchanges with so many caught-up owners that it
   * has every write that a quorum acknowledged.
   */
  CATCHING_UP
}
