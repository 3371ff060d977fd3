package aitta.server.eventual.replica.table;

/**
 * Describes whether a replica's data can be trusted after startup. A replica that is not caught up
 * accepts writes. It does not count towards the quorum of a strict read or of a read of causal
 * contexts, and it votes on the next replica set only if it has lost nothing but keys.
 */
public enum RecoveryState {
  /**
   * The replica has not lost any write that it acknowledged, or has recovered such writes from
   * other owners. It counts towards all quorums.
   */
  CAUGHT_UP,

  /**
   * The replica was restarted or copied, and may have lost its last writes. It becomes caught up
   * once the other owners confirm that they never saw it at a higher sequence number.
   */
  UNVERIFIED,

  /**
   * The replica's data was lost, rolled back or damaged. The replica becomes caught up once it has
   * synchronized with enough caught-up owners to have every write that a quorum acknowledged.
   */
  CATCHING_UP
}
