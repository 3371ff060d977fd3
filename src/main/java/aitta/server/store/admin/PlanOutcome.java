package aitta.server.store.admin;

import aitta.api.ReplicationReport;

/** The outcome of a request to set the replication plan. */
public sealed interface PlanOutcome {
  /** The plan is allowed. Unless the request was a dry run, it is persisted on this node. */
  record Accepted(ReplicationReport report) implements PlanOutcome {}

  /**
   * The plan is not in effect.
   *
   * @param detail explains the obstacle and how to resolve it
   */
  record Refused(String detail) implements PlanOutcome {}
}
