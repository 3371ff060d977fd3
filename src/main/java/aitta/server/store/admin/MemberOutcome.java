package aitta.server.store.admin;

import aitta.api.MovePlan;

/** Outcome of a membership change. */
public sealed interface MemberOutcome {
  /** The change is persisted on this node and continues in the background. */
  record Started(MovePlan plan) implements MemberOutcome {}

  /**
   * Dry run: nothing was changed.
   *
   * @param plan the ranges that would move
   */
  record Planned(MovePlan plan) implements MemberOutcome {}

  /** The node id is unknown. */
  record Unknown(String detail) implements MemberOutcome {}

  /**
   * The current membership does not allow the change, or a node has not confirmed it.
   *
   * @param detail explains the obstacle and how to resolve it
   */
  record Conflict(String detail) implements MemberOutcome {}
}
