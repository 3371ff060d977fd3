package aitta.server.cluster.membership.view;

/** The lifecycle stages of a Pekko member, in chronological order. */
public enum MemberStage {
  JOINING,
  WEAKLY_UP,
  UP,
  LEAVING,
  EXITING,
  DOWN,
  /** The node responds to probes, but is not up in the Pekko cluster of the observer. */
  OUTSIDE;

  /** Returns whether the member participates in the cluster. */
  public boolean isUp() {
    return this == WEAKLY_UP || this == UP;
  }

  /** Returns whether the node may receive requests. */
  public boolean serves() {
    return isUp() || this == OUTSIDE;
  }

  /**
   * Returns whether an unreachable member in this stage prevents Pekko from admitting or removing
   * members.
   */
  public boolean blocksConvergence() {
    return this == UP || this == LEAVING;
  }

  /** Returns whether the member is leaving the cluster irreversibly. */
  public boolean isOver() {
    return this == EXITING || this == DOWN;
  }
}
