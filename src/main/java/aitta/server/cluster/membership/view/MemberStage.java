package aitta.server.cluster.membership.view;

/** Status of a Pekko member, in the order in which it changes. */
public enum MemberStage {
  JOINING,
  WEAKLY_UP,
  UP,
  LEAVING,
  EXITING,
  DOWN;

  /** Whether the member takes part in the cluster. */
  public boolean isUp() {
    return this == WEAKLY_UP || this == UP;
  }

  /** Whether Pekko can neither admit nor remove members while this one is unreachable. */
  public boolean blocksConvergence() {
    return this == UP || this == LEAVING;
  }

  /** Whether the member is leaving for good. */
  public boolean isOver() {
    return this == EXITING || this == DOWN;
  }
}
