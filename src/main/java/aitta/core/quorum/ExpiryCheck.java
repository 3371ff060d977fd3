package aitta.core.quorum;

/**
 * How far a write has got in asking other owners whether its object has expired. An owner that was
 * away may have missed a prolongation.
 */
public enum ExpiryCheck {
  /** They have not been asked, and can be. */
  OPEN,
  /** No quorum has answered, or it is too late to ask: the owner goes by what it knows. */
  UNCONFIRMED,
  /** The owner has the object's row from a quorum. */
  CONFIRMED
}
