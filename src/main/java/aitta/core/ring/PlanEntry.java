package aitta.core.ring;

import java.util.Comparator;

/**
 * The versioned replication plan of a ring.
 *
 * @param version the number of times that a plan was set; 0 for the replication factor with which
 *     the cluster was created
 */
record PlanEntry(ReplicationPlan plan, int version) {
  private static final Comparator<PlanEntry> ORDER =
      Comparator.comparingInt(PlanEntry::version).thenComparing(entry -> entry.plan().toString());

  static PlanEntry initial(int replicas) {
    return new PlanEntry(ReplicationPlan.of(replicas), 0);
  }

  /**
   * Returns the entry with the higher version. Between concurrent plans, the text decides, which is
   * arbitrary but the same on every node.
   */
  PlanEntry join(PlanEntry other) {
    return ORDER.compare(this, other) >= 0 ? this : other;
  }
}
