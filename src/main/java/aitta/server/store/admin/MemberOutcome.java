package aitta.server.store.admin;

import aitta.api.MovePlan;

/** Outcome of a membership change. */
public sealed interface MemberOutcome {
  /** The change is on this node's disk and goes on in the background. */
  enum Begun implements MemberOutcome {
    INSTANCE
  }

  /**
   * Dry run: nothing was changed.
   *
   * @param plan the ranges that would move
   */
  record Planned(MovePlan plan) implements MemberOutcome {}

  /** The node id is unknown. */
  record Unknown(String detail) implements MemberOutcome {}

  /**
   * The current membership forbids the change; nothing was changed.
   *
   * @param detail the obstacle, and what can be done about it
   */
  record Conflict(String detail) implements MemberOutcome {}
}
