package aitta.client.error;

import aitta.api.Problem;

/**
 * Thrown if too few replicas responded in time. A write that fails with this exception may have
 * taken effect or may take effect later.
 */
public final class QuorumNotMetException extends RefusedException {
  private static final long serialVersionUID = 1L;

  public QuorumNotMetException(Problem problem, boolean mayHaveTakenEffect) {
    super(problem, mayHaveTakenEffect);
  }

  /** Returns the number of replicas that the quorum required. */
  public int required() {
    return problem().required() == null ? 0 : problem().required();
  }

  /** Returns the number of replicas that responded. */
  public int received() {
    return problem().received() == null ? 0 : problem().received();
  }
}
